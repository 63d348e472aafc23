package io.muster.temporal;

import com.google.protobuf.util.Timestamps;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.ListCursors;
import io.muster.service.workflow.internal.SearchPages;
import io.temporal.api.workflow.v1.WorkflowExecutionInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Searches and counts executions. Temporal indexes no memo, so each call reads the list of all candidates. */
record Searches(Executions executions) {
    /** The latest listed run of an execution. */
    private record Listed(SearchPages.Position position, Stored.Given given, WorkflowState state) {}

    private List<Listed> latestRuns(WorkflowQuery query) {
        Map<ListCursors.Position, Listed> latest = new HashMap<>();
        executions.forEachCandidate(query, info -> {
            if (info.getMemo().containsFields(Stored.PROGRESS)) {
                latest.merge(
                        WorkflowIds.position(info),
                        listed(info),
                        (one, other) -> one.position().compareTo(other.position()) < 0 ? one : other);
            }
        });
        return List.copyOf(latest.values());
    }

    private static Listed listed(WorkflowExecutionInfo info) {
        Stored.Progress progress =
                Stored.decode(Stored.Progress.class, info.getMemo().getFieldsOrThrow(Stored.PROGRESS));
        Stored.Origin origin = progress.origin();
        ListCursors.Position name = WorkflowIds.position(info);
        long started = origin.started() == 0 ? Timestamps.toMillis(info.getStartTime()) : origin.started();
        WorkflowState state = progress.state().closed()
                ? progress.state()
                : switch (info.getStatus()) {
                    case WORKFLOW_EXECUTION_STATUS_COMPLETED -> WorkflowState.COMPLETED;
                    case WORKFLOW_EXECUTION_STATUS_FAILED, WORKFLOW_EXECUTION_STATUS_TIMED_OUT -> WorkflowState.FAILED;
                    case WORKFLOW_EXECUTION_STATUS_CANCELED -> WorkflowState.CANCELLED;
                    case WORKFLOW_EXECUTION_STATUS_TERMINATED -> WorkflowState.TERMINATED;
                    default -> progress.state();
                };
        return new Listed(new SearchPages.Position(started, name.type(), name.key()), origin.given(), state);
    }

    WorkflowPage page(WorkflowSearch search) {
        SearchPages.Position after = SearchPages.after(search);
        long since = SearchPages.millis(search.since(), 0);
        List<SearchPages.Position> candidates =
                latestRuns(WorkflowQuery.ALL.withType(search.type()).withState(search.state())).stream()
                        .filter(run -> run.given()
                                .attributes()
                                .entrySet()
                                .containsAll(search.attributes().entrySet()))
                        .map(Listed::position)
                        .filter(position -> position.compareTo(after) > 0 && position.started() >= since)
                        .sorted()
                        .toList();
        Stream<WorkflowInfo> matches = candidates.stream()
                .flatMap(position -> executions
                        .find(position.type(), position.key())
                        .map(found -> found.snapshot().info())
                        .filter(info -> SearchPages.Position.of(info).equals(position))
                        .stream())
                .filter(info -> search.state() == null || info.state() == search.state())
                .limit(search.limit() + 1L);
        return SearchPages.first(matches, search.limit(), false);
    }

    /** Returns a count of one for each execution. The caller adds them up. */
    List<WorkflowSearch.Count> counts() {
        return latestRuns(WorkflowQuery.ALL).stream()
                .map(run -> new WorkflowSearch.Count(run.position().type(), run.state(), 1))
                .toList();
    }
}
