package io.muster.service.management.internal;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.json.Json;
import io.muster.service.Services;
import io.muster.service.internal.operations.Operation;
import io.muster.service.work.internal.WorkflowModule;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.internal.BulkActions;
import io.muster.service.workflow.internal.WorkflowClient;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The route {@code workflows/apply}. It acts on a page of a search, or on the targets of an earlier dry run. */
record BulkRoute(Supplier<Services> services) {
    private static final int TARGETS_MAX = 1000;

    /** The values of the parameter {@code action}. */
    private enum Bulk {
        RETRY,
        CANCEL,
        TERMINATE,
        DELETE
    }

    Route route() {
        return Route.of(Operation.WORKFLOWS_APPLY, WorkflowViews.Applied.class, in -> {
            try {
                BulkActions.Result result = apply(in);
                WorkflowSearch.Progress sum = result.progress();
                in.details.put("changed", sum.changed());
                return new WorkflowViews.Applied(
                        sum.matched(),
                        sum.changed(),
                        sum.refused(),
                        sum.examples(),
                        sum.cursor(),
                        in.flag("dryRun") ? result.accepted() : List.of());
            } catch (BulkActions.Interrupted e) {
                in.partial.putAll(Map.of("changed", e.changed(), "unknown", e.unknown()));
                throw e;
            }
        });
    }

    private BulkActions.Result apply(Arguments in) {
        Bulk action = in.choice("action", Bulk.class).orElseThrow();
        WorkflowSearch search = WorkflowRoutes.search(in);
        boolean confirmed = !in.json("targets").isEmpty();
        boolean narrowed = confirmed || !in.text("cause").isEmpty();
        boolean unfiltered = !narrowed && search.withCursor("").withLimit(100).equals(WorkflowSearch.ALL);
        // Unlike with other flags, an empty value does not count as true.
        boolean all = in.flag("all") && !in.text("all").isEmpty();
        if (unfiltered && !all) {
            throw new ServiceException(
                    ServiceCodes.FILTER_MISSING,
                    ServiceException.Reason.INVALID,
                    "the filter is empty, so the action would apply to every execution: give a type, a state, an"
                            + " attribute or a time, or confirm with all=true (--all)");
        }
        boolean dryRun = in.flag("dryRun");
        if (action == Bulk.DELETE) {
            WorkflowModule module = services.get().unwrap(WorkflowModule.class);
            return narrowed || in.flag("withoutJobs")
                    ? module.delete(search, page(in, search), dryRun)
                    : module.deletePage(search, dryRun);
        }
        // An older ancestor is either an earlier target, or was not confirmed.
        Function<WorkflowInfo, WorkflowSearch> scope = info -> confirmed ? search.withSince(info.started()) : search;
        return workflows()
                .applyToPage(WorkflowSearch.Action.valueOf(action.name()), () -> page(in, search), scope, dryRun);
    }

    private WorkflowPage page(Arguments in, WorkflowSearch search) {
        WorkflowPage page = in.json("targets").isEmpty()
                ? WorkflowRoutes.source(workflows(), in).apply(search)
                : new WorkflowPage(stillMatching(in, search), "");
        CauseFilter cause = CauseFilter.of(in);
        return new WorkflowPage(
                page.executions().stream()
                        .filter(info -> cause.accepts(services.get(), info))
                        .toList(),
                page.cursor());
    }

    /** Reads the targets again. Of what a search selects by, only the state of a run can have changed. */
    private List<WorkflowInfo> stillMatching(Arguments in, WorkflowSearch search) {
        return targets(in).stream()
                .flatMap(target -> workflows().execution(target.type(), target.key()).find().stream()
                        .filter(info -> info.runId().equals(target.runId())))
                .filter(info -> search.state() == null || info.state() == search.state())
                .toList();
    }

    private static List<BulkActions.Target> targets(Arguments in) {
        if (Json.parse(in.json("targets")) instanceof List<?> given
                && given.size() <= TARGETS_MAX
                && given.stream().allMatch(BulkRoute::isTarget)) {
            in.details.put("targets", given.size());
            return given.stream()
                    .map(each -> Json.as(each, BulkActions.Target.class))
                    .distinct()
                    .toList();
        }
        throw new Rejection(
                400,
                "'targets' is no array of at most " + TARGETS_MAX
                        + " objects with type, key and runId: give those that a dry run has returned");
    }

    private static boolean isTarget(Object given) {
        return given instanceof Map<?, ?> fields
                && Stream.of("type", "key", "runId").allMatch(name -> fields.get(name) instanceof String);
    }

    private WorkflowClient workflows() {
        return (WorkflowClient) services.get().workflows();
    }
}
