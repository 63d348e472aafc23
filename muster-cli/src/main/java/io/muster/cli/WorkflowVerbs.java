package io.muster.cli;

import io.muster.service.management.WorkflowOperations;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The verb {@code workflows}. */
@Command(name = "workflows", description = "Lists or controls workflow executions.")
final class WorkflowVerbs extends WorkflowMessageVerbs implements Runnable {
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
        super(cli);
    }

    @Override
    public void run() {
        print(
                cli.output,
                cli.client()
                        .workflows(WorkflowQuery.ALL
                                .withType(type)
                                .withState(state)
                                .withKeyPrefix(prefix)
                                .withCursor(after)
                                .withLimit(limit)));
    }

    static void print(Output output, WorkflowPage page) {
        output.either(page, () -> {
            output.table(page.executions(), ExecutionReport.COLUMNS.toArray(String[]::new));
            if (!page.cursor().isEmpty()) {
                output.note("there are more: add --after=" + page.cursor());
            }
        });
    }

    /** A filter before the verb would be ignored, and a repair would then reach more than was meant. */
    private void refuseEarlyFilter() {
        if (state != null || !(type + prefix + after).isEmpty()) {
            throw new IllegalArgumentException("put the filter after the verb, as in: workflows retry --type order");
        }
    }

    @Command(name = "search", description = "Lists executions, the latest start first.")
    void search(
            @Mixin WorkflowFilter filter,
            @Option(names = "--limit", paramLabel = "N", defaultValue = "100", description = "The page size.")
                    int size) {
        refuseEarlyFilter();
        print(cli.output, operations().search(filter.search().withLimit(size)));
    }

    @Command(name = "counts", description = "Counts the executions by type and state.")
    void counts() {
        cli.output.table(operations().counts(), "type", "state", "count");
    }

    @Command(name = "types", description = "Lists the workflows with the types of their inputs and signals.")
    void types() {
        List<WorkflowOperations.Signature> types = operations().types();
        cli.output.either(
                types,
                () -> types.forEach(each -> {
                    cli.output.line(each.type() + "(" + each.input() + ")");
                    each.signals()
                            .forEach((name, classes) ->
                                    cli.output.line("  " + name + ": " + String.join(" or ", classes)));
                }));
    }

    @Command(name = "show", description = "Shows an execution, its steps and their values.")
    void show(
            @Parameters(paramLabel = "TYPE") String name,
            @Parameters(paramLabel = "KEY") String key,
            @Option(names = "--stack-traces", description = "Also prints stack traces.") boolean stackTraces) {
        new ExecutionReport(cli.output, operations().details(name, key)).print(stackTraces);
    }

    @Command(name = "published", description = "Shows the values that an execution has published.")
    void published(@Parameters(paramLabel = "TYPE") String name, @Parameters(paramLabel = "KEY") String key) {
        Map<String, String> values = operations().published(name, key);
        cli.output.either(
                ExecutionReport.values(values),
                () -> values.forEach((each, json) ->
                        cli.output.line(each + ": " + (json.isEmpty() ? "(only administrators see values)" : json))));
    }

    @Command(name = "export", description = "Prints the history for a replay in a test. It masks no value.")
    void export(@Parameters(paramLabel = "TYPE") String name, @Parameters(paramLabel = "KEY") String key) {
        cli.output.out().print(operations().export(name, key));
        if (cli.output.out().checkError()) {
            throw new IllegalStateException("cannot write to standard output");
        }
    }

    @Command(name = "retry", description = "Continues failed or parked executions from their failed steps.")
    void retry(
            @Mixin WorkflowTarget target,
            @Option(names = "--from", paramLabel = "SLOT", description = "Runs the steps from this one on again.")
                    @Nullable
                    Integer slot,
            @Option(
                            names = "--anew",
                            description = "Gives all steps from --from on new idempotency keys. A step"
                                    + " whose answer was lost has its effect twice.")
                    boolean anew)
            throws InterruptedException {
        refuseEarlyFilter();
        if (slot != null) {
            target.requireOne("--from");
        } else if (anew) {
            throw new IllegalArgumentException("--anew needs the first step that gets a new key: add --from SLOT");
        }
        if (target.previewsOne()) {
            String type = Objects.requireNonNull(target.name);
            String one = Objects.requireNonNull(target.key);
            List<RetryStep> steps = slot == null
                    ? operations().previewRetry(type, one)
                    : operations().previewRetry(type, one, slot, anew);
            cli.output.either(steps, () -> {
                steps.forEach(step -> cli.output.line(WorkflowTarget.describe(step)));
                cli.output.line(steps.size() + " recorded steps would run again; nothing changed in this dry run");
            });
            return;
        }
        target.apply(cli, WorkflowSearch.Action.RETRY, "the execution continues", (name, key) -> {
            if (slot == null) {
                operations().retry(name, key);
            } else if (anew) {
                operations().retryAnew(name, key, slot);
            } else {
                operations().retry(name, key, slot);
            }
        });
    }

    @Command(name = "cancel", description = "Cancels executions; their compensations run.")
    void cancel(@Mixin WorkflowTarget target) throws InterruptedException {
        if (target.name == null) {
            refuseEarlyFilter();
        }
        target.apply(
                cli,
                WorkflowSearch.Action.CANCEL,
                "the cancellation is requested",
                (name, key) -> cli.client().cancelWorkflow(name, key));
    }

    @Command(name = "delete", description = "Deletes closed executions, so that their keys are free.")
    void delete(@Mixin WorkflowTarget target) throws InterruptedException {
        if (target.name == null) {
            refuseEarlyFilter();
        }
        target.apply(
                cli,
                null,
                "the execution is deleted",
                (name, key) -> operations().delete(name, key));
    }

    @Command(name = "terminate", description = "Ends executions without compensations.")
    void terminate(
            @Mixin WorkflowTarget target,
            @Option(names = "--reason", paramLabel = "TEXT", defaultValue = "") String reason)
            throws InterruptedException {
        if (target.name == null) {
            refuseEarlyFilter();
        }
        if (!reason.isEmpty()) {
            target.requireOne("--reason");
        }
        target.apply(
                cli,
                WorkflowSearch.Action.TERMINATE,
                "the execution is terminated",
                (name, key) -> cli.client().terminateWorkflow(name, key, reason));
    }
}
