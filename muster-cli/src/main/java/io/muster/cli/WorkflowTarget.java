package io.muster.cli;

import io.muster.Outcome;
import io.muster.service.management.ManagementException;
import io.muster.service.management.WorkflowOperations;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowSearch;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What a repair applies to: one execution, or all that a filter selects. */
final class WorkflowTarget extends WorkflowFilter {
    private static final Pattern REFUSAL = Pattern.compile("^MUSTER-\\d{4} | is a failed child: ");

    @Parameters(index = "0", arity = "0..1", paramLabel = "TYPE", description = "The workflow of one execution.")
    @Nullable
    String name;

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "Its key.")
    @Nullable
    String key;

    @Option(names = "--all", description = "Selects every execution, instead of a filter.")
    boolean all;

    @Option(names = "--dry-run", description = "Shows what would be done, and changes nothing.")
    boolean dryRun;

    /** Refuses an option that a filter cannot be combined with. */
    void requireOne(String option) {
        if (name == null) {
            throw new IllegalArgumentException(option + " applies to one execution: give TYPE and KEY");
        }
    }

    /** Applies an action, or deletes if {@code action} is null. */
    void apply(
            CommonOptions cli, WorkflowSearch.@Nullable Action action, String result, BiConsumer<String, String> toOne)
            throws InterruptedException {
        WorkflowSearch search = search();
        String oneType = name;
        String oneKey = key;
        if (oneType == null) {
            applyToAll(cli, action, search);
        } else if (oneKey == null || all || dryRun || !search.equals(WorkflowSearch.ALL)) {
            throw new IllegalArgumentException(
                    "give either TYPE and KEY, or a filter such as --type; --all and --dry-run belong to a filter");
        } else {
            cli.output.change(result, () -> toOne.accept(oneType, oneKey));
        }
    }

    private void applyToAll(CommonOptions cli, WorkflowSearch.@Nullable Action action, WorkflowSearch search)
            throws InterruptedException {
        AtomicReference<WorkflowSearch.Progress> known =
                new AtomicReference<>(new WorkflowSearch.Progress(0, 0, 0, List.of(), search.cursor()));
        Consumer<WorkflowSearch.Progress> report = progress -> {
            known.set(progress);
            if (!progress.cursor().isEmpty()) {
                cli.output.note(describe(action, progress) + "; continuing with --after=" + progress.cursor());
            }
        };
        WorkflowOperations operations = cli.client().workflowOperations();
        WorkflowSearch pages = search.withLimit(dryRun ? 1000 : 100);
        WorkflowSearch.Progress sum;
        try {
            sum = action == null
                    ? operations.deleteAll(pages, all, dryRun, report)
                    : operations.applyToAll(action, pages, all, dryRun, report);
        } catch (ManagementException e) {
            if (!dryRun && e.outcome() != Outcome.DEFINITE) {
                cli.output.note(describe(action, known.get()) + " on the finished pages; up to " + pages.limit()
                        + " more may have changed");
            }
            throw e;
        }
        cli.output.either(sum, () -> {
            for (String example : sum.examples()) {
                cli.output.line(example);
                if (dryRun && action == WorkflowSearch.Action.RETRY) {
                    stepsOf(cli, example).forEach(step -> cli.output.line("  " + describe(step)));
                }
            }
            cli.output.line(describe(action, sum));
        });
        if (sum.refused() > 0) {
            throw new IllegalStateException(sum.refused() + " of " + sum.matched() + " executions have refused");
        }
    }

    /** An example is {@code type/key}, where both may have slashes, or a refusal. */
    private static List<RetryStep> stepsOf(CommonOptions cli, String example) {
        for (int slash = example.indexOf('/');
                slash > 0 && !REFUSAL.matcher(example).find();
                slash = example.indexOf('/', slash + 1)) {
            try {
                return cli.client()
                        .workflowOperations()
                        .previewRetry(example.substring(0, slash), example.substring(slash + 1));
            } catch (ManagementException e) {
                if (e.status() != 404 && e.status() != 409) {
                    throw e;
                }
            }
        }
        return List.of();
    }

    static String describe(RetryStep step) {
        return "runs again: " + step.name() + ", step " + step.slot() + " of " + step.type() + "/" + step.key()
                + (step.newKey() ? ", with a new key" : ", with the same key");
    }

    /** Returns whether this is a dry run for one execution. */
    boolean previewsOne() {
        return dryRun && key != null && !all && search().equals(WorkflowSearch.ALL);
    }

    private String describe(WorkflowSearch.@Nullable Action action, WorkflowSearch.Progress sum) {
        return (action == null ? "delete" : action.name().toLowerCase(Locale.ROOT)) + ": " + sum.matched()
                + " matched, "
                + (dryRun ? "none changed in this dry run" : sum.changed() + " changed, " + sum.refused() + " refused");
    }
}
