package io.muster.cli;

import io.muster.service.management.OutboxOperations;
import io.muster.service.outbox.OutboxDeadLetter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;

/** The verb {@code outbox}. */
@Command(name = "outbox", description = "Lists, retries or drops the dead letters of the outbox.")
final class OutboxVerbs implements Runnable {
    private final CommonOptions cli;

    OutboxVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    private OutboxOperations outbox() {
        return cli.client().outboxOperations();
    }

    @Override
    public void run() {
        List<OutboxDeadLetter> all = new ArrayList<>(outbox().deadLetters(""));
        for (int before = 0; all.size() > before; ) {
            before = all.size();
            all.addAll(outbox().deadLetters(all.getLast().id()));
        }
        cli.output.table(all, "id", "kind", "target", "created", "waiting", "failure");
    }
}
