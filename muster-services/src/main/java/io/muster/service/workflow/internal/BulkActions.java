package io.muster.service.workflow.internal;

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

/** Applies an operator's action to the executions on one page of a search. */
public final class BulkActions {
    private static final int EXAMPLES_MAX = 100;

    /** The failures that concern only one execution. Any other would also hit the next, so it ends the call. */
    private static final Set<ServiceException.Reason> REFUSALS = Set.of(
            ServiceException.Reason.CONFLICT,
            ServiceException.Reason.CLOSED,
            ServiceException.Reason.NOT_FOUND,
            ServiceException.Reason.MISUSE);

    private BulkActions() {}

    static WorkflowSearch.Progress apply(
            WorkflowEngine engine,
            WorkflowSearch.Action action,
            WorkflowSearch search,
            Predicate<WorkflowInfo> only,
            boolean dryRun) {
        return onPage(engine.search(search), info -> applies(action, info.state()) && only.test(info), dryRun, info -> {
            if (action == WorkflowSearch.Action.RETRY && isFailedChild(info)) {
                // A failed child is not retried directly: it continues when its parent is retried.
                return Optional.of(info.type() + "/" + info.key() + " is a failed child: retry its parent instead");
            }
            if (!dryRun) {
                apply(engine.execution(info.type(), info.key()), action, info, search);
            } else if (action == WorkflowSearch.Action.RETRY) {
                var unused = engine.execution(info.type(), info.key()).previewRetry(-1, false);
            }
            return Optional.empty();
        });
    }

    /** Deletes the closed executions on one page of a search. */
    public static WorkflowSearch.Progress delete(
            WorkflowEngine engine, WorkflowSearch search, Predicate<WorkflowInfo> only, boolean dryRun) {
        return onPage(engine.search(search), info -> info.state().closed() && only.test(info), dryRun, info -> {
            if (!dryRun) {
                engine.execution(info.type(), info.key()).delete();
            }
            return Optional.empty();
        });
    }

    /** Runs an action on the wanted executions. The action returns or throws its refusal. */
    private static WorkflowSearch.Progress onPage(
            WorkflowPage page,
            Predicate<WorkflowInfo> wanted,
            boolean dryRun,
            Function<WorkflowInfo, Optional<String>> action) {
        List<WorkflowInfo> matched = page.executions().stream().filter(wanted).toList();
        List<String> examples = new ArrayList<>();
        int refused = 0;
        for (WorkflowInfo info : matched) {
            try {
                Optional<String> refusal = action.apply(info);
                if (refusal.isPresent()) {
                    examples.add(refusal.get());
                    refused++;
                } else if (dryRun) {
                    examples.add(info.type() + "/" + info.key());
                }
            } catch (ServiceException e) {
                if (!REFUSALS.contains(e.reason())) {
                    throw e;
                }
                examples.add(String.valueOf(e.getMessage()));
                refused++;
            }
        }

        return new WorkflowSearch.Progress(
                matched.size(),
                dryRun ? 0 : matched.size() - refused,
                refused,
                examples.subList(0, Math.min(examples.size(), EXAMPLES_MAX)),
                page.cursor());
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

    private static boolean applies(WorkflowSearch.Action action, WorkflowState state) {
        return action == WorkflowSearch.Action.RETRY
                ? state == WorkflowState.FAILED || state == WorkflowState.PARKED
                : !state.closed();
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
