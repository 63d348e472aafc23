package io.muster.service.workflow.internal;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;

/** Applies an operator's action to the executions on one page of a search, or to those that a dry run has counted. */
public final class BulkActions {
    private static final int EXAMPLES_MAX = 100;

    /** The failures that concern only one execution. Any other would also hit the next, so it ends the call. */
    private static final Set<ServiceException.Reason> REFUSALS = Set.of(
            ServiceException.Reason.CONFLICT,
            ServiceException.Reason.CLOSED,
            ServiceException.Reason.NOT_FOUND,
            ServiceException.Reason.MISUSE);

    /** An execution that a dry run has counted. The run id tells it from a later one with the same key. */
    public record Target(String type, String key, String runId) {}

    /** The progress of one call, and the executions that have accepted the action, or would do so. */
    public record Result(WorkflowSearch.Progress progress, List<Target> accepted) {}

    /** A failure that has ended an action after it has changed some executions. */
    public static final class Interrupted extends ServiceException {
        private static final long serialVersionUID = 1L;

        private final int changed;
        private final int unknown;

        private Interrupted(int changed, int unknown, MusterException failure) {
            super(
                    failure.code(),
                    Reason.UNKNOWN,
                    changed + " executions of this page have changed, and " + unknown + " more may have. Then: "
                            + String.valueOf(failure.getMessage()).replace(failure.code() + " ", ""));
            this.changed = changed;
            this.unknown = unknown;
            addSuppressed(failure);
        }

        /** Returns the number of executions that have certainly changed. */
        public int changed() {
            return changed;
        }

        /** Returns the number of further executions that may have changed. */
        public int unknown() {
            return unknown;
        }
    }

    private BulkActions() {}

    /** Applies an action to a page. {@code scope} gives the search that selects the ancestors to cancel first. */
    static Result apply(
            WorkflowEngine engine,
            WorkflowSearch.Action action,
            WorkflowPage page,
            Function<WorkflowInfo, WorkflowSearch> scope,
            boolean dryRun) {
        return onPage(page, info -> applies(action, info), dryRun, info -> {
            if (action == WorkflowSearch.Action.RETRY && isFailedChild(info)) {
                // A failed child is not retried directly: it continues when its parent is retried.
                return Optional.of(info.type() + "/" + info.key() + " is a failed child: retry its parent instead");
            }
            if (action == WorkflowSearch.Action.CANCEL) {
                requireCancellable(info);
            }
            if (!dryRun) {
                apply(runOf(engine, info), action, info, scope.apply(info));
            } else if (action == WorkflowSearch.Action.RETRY) {
                var _ = engine.execution(info.type(), info.key()).previewRetry(-1, false);
            }
            return Optional.empty();
        });
    }

    /** Deletes the closed executions on a page. */
    public static Result delete(
            WorkflowEngine engine, WorkflowPage page, Predicate<WorkflowInfo> only, boolean dryRun) {
        return onPage(page, info -> info.state().closed() && only.test(info), dryRun, info -> {
            if (!dryRun) {
                runOf(engine, info).delete();
            }
            return Optional.empty();
        });
    }

    /** Returns the run that a search has found. Another start may take its key at any time. */
    private static StoredExecution runOf(WorkflowEngine engine, WorkflowInfo info) {
        String first = engine.firstRunIdOf(info.type(), info.key(), info.runId());
        return engine.execution(info.type(), info.key()).boundTo(first);
    }

    /** Runs an action on the wanted executions. The action returns or throws its refusal. */
    private static Result onPage(
            WorkflowPage page,
            Predicate<WorkflowInfo> wanted,
            boolean dryRun,
            Function<WorkflowInfo, Optional<String>> action) {
        List<WorkflowInfo> matched = page.executions().stream().filter(wanted).toList();
        List<String> examples = new ArrayList<>();
        List<Target> accepted = new ArrayList<>();
        for (WorkflowInfo info : matched) {
            try {
                Optional<String> refusal = action.apply(info);
                if (refusal.isEmpty()) {
                    accepted.add(new Target(info.type(), info.key(), info.runId()));
                }
                if (dryRun || refusal.isPresent()) {
                    examples.add(refusal.orElse(info.type() + "/" + info.key()));
                }
            } catch (MusterException e) {
                if (e instanceof ServiceException refusal && REFUSALS.contains(refusal.reason())) {
                    examples.add(String.valueOf(e.getMessage()));
                } else if (dryRun || accepted.isEmpty()) {
                    throw e;
                } else {
                    throw new Interrupted(accepted.size(), e.outcome() == Outcome.DEFINITE ? 0 : 1, e);
                }
            }
        }
        return new Result(
                new WorkflowSearch.Progress(
                        matched.size(),
                        dryRun ? 0 : accepted.size(),
                        matched.size() - accepted.size(),
                        examples.subList(0, Math.min(examples.size(), EXAMPLES_MAX)),
                        page.cursor()),
                accepted);
    }

    static boolean isFailedChild(WorkflowInfo info) {
        return info.state() == WorkflowState.FAILED && isChild(info);
    }

    /** Returns whether an execution was started as a child. Both engines derive its run id from its key. */
    public static boolean isChild(WorkflowInfo info) {
        return UUID.nameUUIDFromBytes(info.key().getBytes(StandardCharsets.UTF_8))
                .toString()
                .equals(info.runId());
    }

    /** Returns whether an action applies to an execution in its present state. */
    public static boolean applies(WorkflowSearch.Action action, WorkflowInfo info) {
        boolean parked = info.state() == WorkflowState.PARKED;
        return switch (action) {
            case RETRY -> parked || info.state() == WorkflowState.FAILED;
            case CANCEL -> parked || !(info.state().closed() || info.cancelRequested());
            case TERMINATE -> !info.state().closed();
        };
    }

    /** Returns whether an execution is parked because a compensation has failed. Only a resumption repeats that. */
    public static boolean hasFailedCompensation(WorkflowInfo info) {
        return info.state() == WorkflowState.PARKED && info.failure().startsWith(Replay.COMPENSATION_THREW);
    }

    /** Refuses a cancellation that the engine would accept although nothing would run. */
    public static void requireCancellable(WorkflowInfo info) {
        if (hasFailedCompensation(info)) {
            throw Refusals.unfit(
                    info.type(),
                    info.key(),
                    "is parked at a failed compensation, which a cancellation does not repeat: resume it");
        }
    }

    private static void apply(
            StoredExecution execution, WorkflowSearch.Action action, WorkflowInfo info, WorkflowSearch search) {
        switch (action) {
            case RETRY -> execution.retry(-1, false);
            case CANCEL -> execution.cancelOnce(info, search);
            case TERMINATE -> execution.terminate("terminated with all that a search had found");
        }
    }
}
