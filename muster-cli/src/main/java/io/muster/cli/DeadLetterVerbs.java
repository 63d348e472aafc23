package io.muster.cli;

import io.muster.service.entity.StoredMessage;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code dead-letters}. */
@Command(name = "dead-letters", description = "Lists, requeues or drops the dead letters of entities.")
final class DeadLetterVerbs implements Runnable {
    private final CommonOptions cli;

    DeadLetterVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        List<StoredMessage> all = new ArrayList<>(cli.client().deadLetters(""));
        for (int before = 0; all.size() > before; ) {
            before = all.size();
            all.addAll(cli.client().deadLetters(all.getLast().messageId()));
        }
        cli.output.table(all, "id=messageId", "type", "entity=entityId", "method", "since", "deliveries", "failure");
    }

    @Command(name = "drop", description = "Deletes a dead letter permanently.")
    void drop(
            @Parameters(paramLabel = "ID") String id,
            @Option(
                            names = "--state",
                            paramLabel = "STATE",
                            defaultValue = "dead",
                            description = "Deletes a message that is delayed, queued or retrying instead.")
                    StoredMessage.State state) {
        cli.output.change(id + " is deleted", () -> cli.client().drop(id, state));
    }
}
