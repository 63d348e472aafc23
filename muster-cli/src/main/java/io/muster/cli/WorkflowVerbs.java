package io.muster.cli;

import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code workflows}. */
@Command(name = "workflows", description = "Lists or controls workflow executions.")
final class WorkflowVerbs implements Runnable {
    private static final String[] COLUMNS = {"type", "key", "state", "steps", "updated", "waiting=waitingFor", "failure"
    };

    private final CommonOptions cli;

    @Option(names = "--type", paramLabel = "TYPE", description = "Only this workflow.")
    String type = "";

    @Option(names = "--state", paramLabel = "STATE", description = "One of ${COMPLETION-CANDIDATES}.")
    @Nullable
    WorkflowState state;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only keys that start so.")
    String prefix = "";

    @Option(names = "--after", paramLabel = "CURSOR", description = "Continues after a page.")
    String after = "";

    @Option(names = "--limit", paramLabel = "N", description = "The page size; 100 by default.")
    int limit = 100;

    WorkflowVerbs(CommonOptions cli) {
        this.cli = cli;
    }

    @Override
    public void run() {
        WorkflowPage page = cli.client()
                .workflows(WorkflowQuery.ALL
                        .withType(type)
                        .withState(state)
                        .withKeyPrefix(prefix)
                        .withCursor(after)
                        .withLimit(limit));
        cli.output.either(page, () -> {
            cli.output.table(page.executions(), COLUMNS);
            if (!page.cursor().isEmpty()) {
                cli.output.note("there are more: add --after=" + page.cursor());
            }
        });
    }

    @Command(name = "show", description = "Shows an execution and its steps.")
    void show(@Parameters(paramLabel = "TYPE") String name, @Parameters(paramLabel = "KEY") String key) {
        WorkflowInfo info = cli.client().workflow(name, key);
        List<HistoryEntry> history = cli.client().history(name, key);
        cli.output.either(Map.of("execution", info, "history", history), () -> {
            cli.output.table(List.of(info), COLUMNS);
            cli.output.out().println();
            cli.output.table(history, "slot", "kind", "name", "outcome", "attempts", "time", "failure");
        });
    }

    @Command(name = "cancel", description = "Cancels an execution; its compensations run.")
    void cancel(@Parameters(paramLabel = "TYPE") String name, @Parameters(paramLabel = "KEY") String key) {
        cli.output.change("the cancellation is requested", () -> cli.client().cancelWorkflow(name, key));
    }

    @Command(name = "terminate", description = "Ends an execution without compensations.")
    void terminate(
            @Parameters(paramLabel = "TYPE") String name,
            @Parameters(paramLabel = "KEY") String key,
            @Option(names = "--reason", paramLabel = "TEXT", defaultValue = "") String reason) {
        cli.output.change("the execution is terminated", () -> cli.client().terminateWorkflow(name, key, reason));
    }

    @Command(name = "resume", description = "Replays a parked execution.")
    void resume(@Parameters(paramLabel = "TYPE") String name, @Parameters(paramLabel = "KEY") String key) {
        cli.output.change("the execution is resumed", () -> cli.client().resumeWorkflow(name, key));
    }
}
