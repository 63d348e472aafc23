package io.muster.temporal;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowState;
import io.muster.service.workflow.internal.Fault;
import io.muster.service.workflow.internal.ListCursors;
import io.muster.service.workflow.internal.WorkflowEngine.Snapshot;
import io.temporal.api.common.v1.Memo;
import io.temporal.api.common.v1.Payload;
import io.temporal.api.common.v1.WorkflowExecution;
import io.temporal.api.enums.v1.HistoryEventFilterType;
import io.temporal.api.enums.v1.PendingActivityState;
import io.temporal.api.enums.v1.WorkflowExecutionStatus;
import io.temporal.api.enums.v1.WorkflowTaskFailedCause;
import io.temporal.api.history.v1.HistoryEvent;
import io.temporal.api.history.v1.WorkflowExecutionStartedEventAttributes;
import io.temporal.api.workflow.v1.PendingActivityInfo;
import io.temporal.api.workflow.v1.WorkflowExecutionInfo;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionRequest;
import io.temporal.api.workflowservice.v1.DescribeWorkflowExecutionResponse;
import io.temporal.api.workflowservice.v1.GetWorkflowExecutionHistoryRequest;
import io.temporal.api.workflowservice.v1.GetWorkflowExecutionHistoryReverseRequest;
import io.temporal.api.workflowservice.v1.ListWorkflowExecutionsRequest;
import io.temporal.api.workflowservice.v1.ListWorkflowExecutionsResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads executions from Temporal. It needs no worker and runs no workflow code. */
final class Executions {
    private static final int LISTED_MAX = 100_000;
    private static final int PAGE = 1000;

    /** The server ends a task for these reasons although the code is correct. */
    private static final Set<WorkflowTaskFailedCause> HARMLESS = Set.of(
            WorkflowTaskFailedCause.WORKFLOW_TASK_FAILED_CAUSE_UNHANDLED_COMMAND,
            WorkflowTaskFailedCause.WORKFLOW_TASK_FAILED_CAUSE_RESET_STICKY_TASK_QUEUE,
            WorkflowTaskFailedCause.WORKFLOW_TASK_FAILED_CAUSE_FORCE_CLOSE_COMMAND,
            WorkflowTaskFailedCause.WORKFLOW_TASK_FAILED_CAUSE_FAILOVER_CLOSE_COMMAND,
            WorkflowTaskFailedCause.WORKFLOW_TASK_FAILED_CAUSE_RESET_WORKFLOW);

    private static final Set<WorkflowExecutionStatus> CLOSED = Set.of(
            WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_COMPLETED,
            WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_FAILED,
            WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_CANCELED,
            WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_TERMINATED,
            WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_TIMED_OUT);

    private final Server server;

    /** The latest run of an execution. */
    record Found(
            WorkflowExecution run,
            Stored.Origin origin,
            Snapshot snapshot,
            DescribeWorkflowExecutionResponse response) {
        Stored.Progress progress() {
            return Stored.decode(
                    Stored.Progress.class,
                    response.getWorkflowExecutionInfo().getMemo().getFieldsOrThrow(Stored.PROGRESS));
        }

        Stored.Told told() {
            Memo memo = response.getWorkflowExecutionInfo().getMemo();
            return memo.containsFields(Stored.TOLD)
                    ? Stored.decode(Stored.Told.class, memo.getFieldsOrThrow(Stored.TOLD))
                    : Stored.Told.NONE;
        }

        /** Returns the id of Temporal's first run of this execution, which an old server leaves empty. */
        String chain() {
            return response.getWorkflowExecutionInfo().getFirstRunId();
        }

        WorkflowState state() {
            return snapshot.info().state();
        }
    }

    private record Condition(WorkflowState state, String waitingFor, String failure, Bytes result) {
        Condition(WorkflowState state, String failure) {
            this(state, "", Names.shown(failure, 2 * Fault.TEXT_MAX), Bytes.EMPTY);
        }
    }

    Executions(Server server) {
        this.server = server;
    }

    static WorkflowExecution latest(String id) {
        return WorkflowExecution.newBuilder().setWorkflowId(id).build();
    }

    /** Returns an execution, or empty if there is none or it is not one of Muster's. */
    Optional<Found> find(String type, String key) {
        String name = WorkflowIds.name(type, key);
        return findById(WorkflowIds.id(name))
                .filter(found -> found.snapshot().info().key().equals(key))
                .or(() -> findUnderLongId(name));
    }

    /** Returns an execution that the first release has started under a name that is too long for an id today. */
    Optional<Found> findUnderLongId(String name) {
        try {
            return WorkflowIds.tooLong(name) ? findById(name) : Optional.empty();
        } catch (ServiceException e) {
            if (e.reason() == ServiceException.Reason.INVALID) {
                // A server that refuses the id has no execution with it.
                return Optional.empty();
            }
            throw e;
        }
    }

    Optional<Found> findById(String id) {
        var request = DescribeWorkflowExecutionRequest.newBuilder()
                .setNamespace(server.namespace())
                .setExecution(latest(id))
                .build();
        return server.read(stub -> stub.describeWorkflowExecution(request))
                .filter(found -> found.getWorkflowExecutionInfo().getMemo().containsFields(Stored.PROGRESS))
                .map(this::describe);
    }

    private Found describe(DescribeWorkflowExecutionResponse response) {
        WorkflowExecutionInfo raw = response.getWorkflowExecutionInfo();
        Payload memo = raw.getMemo().getFieldsOrThrow(Stored.PROGRESS);
        Stored.Progress progress = Stored.decode(Stored.Progress.class, memo);
        Stored.Origin origin = progress.origin();
        boolean open = !CLOSED.contains(raw.getStatus());
        Condition now = open ? open(response, progress) : closed(raw, progress);
        ListCursors.Position name = WorkflowIds.position(raw);
        long begun = Timestamps.toMillis(raw.getStartTime());
        WorkflowInfo info = new WorkflowInfo(
                name.type(),
                name.key(),
                origin.runId(),
                now.state(),
                origin.version(),
                progress.status(),
                now.waitingFor(),
                now.failure(),
                progress.cancelRequested() || response.getWorkflowExtendedInfo().getCancelRequested(),
                progress.steps(),
                Instant.ofEpochMilli(origin.started() == 0 ? begun : origin.started()),
                Instant.ofEpochMilli(
                        open ? Math.max(begun, progress.updated()) : Timestamps.toMillis(raw.getCloseTime())));
        var snapshot = new Snapshot(
                info, now.result(), progress.fault(), false, origin.given().first());
        return new Found(raw.getExecution(), origin, snapshot, response);
    }

    private Condition open(DescribeWorkflowExecutionResponse response, Stored.Progress progress) {
        if (response.getWorkflowExecutionInfo().getStatus()
                == WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_PAUSED) {
            return new Condition(
                    WorkflowState.WAITING, "the end of its pause in Temporal", progress.failure(), Bytes.EMPTY);
        }
        Optional<String> halt = response.getPendingWorkflowTask().getAttempt() > 1
                ? taskFailure(response.getWorkflowExecutionInfo().getExecution())
                : Optional.empty();
        if (halt.isPresent()) {
            String text = halt.get();
            return text.startsWith(Halt.STALLED)
                    ? new Condition(WorkflowState.RUNNING, text.substring(Halt.STALLED.length()), "", Bytes.EMPTY)
                    : new Condition(
                            WorkflowState.PARKED,
                            text.startsWith(Halt.PARKED) ? text.substring(Halt.PARKED.length()) : text);
        }
        String waitingFor = response.getPendingActivitiesList().stream()
                .flatMap(activity -> obstacle(activity).stream())
                .findFirst()
                .orElse(progress.waitingFor());
        return new Condition(progress.state(), waitingFor, progress.failure(), Bytes.EMPTY);
    }

    /** Returns the progress that a running attempt has reported, or null. */
    static @Nullable Bytes checkpoint(PendingActivityInfo activity) {
        return activity.getHeartbeatDetails().getPayloadsCount() == 0
                ? null
                : RunningAttempt.checkpointIn(
                        activity.getHeartbeatDetails().getPayloads(0).getData().toByteArray());
    }

    /** Returns what keeps an attempt from running. */
    private static Optional<String> obstacle(PendingActivityInfo activity) {
        if (activity.getPaused()) {
            return Optional.of("the end of the pause of activity '"
                    + activity.getActivityType().getName() + "' in Temporal");
        }
        if (activity.getHeartbeatDetails().getPayloadsCount() > 0 && checkpoint(activity) == null) {
            return Optional.of(
                    activity.getHeartbeatDetails().getPayloads(0).getData().toStringUtf8());
        }
        if (activity.getLastFailure().getApplicationFailureInfo().getType().equals(ActivityHost.STALLED)) {
            return Optional.of(Halt.message(activity.getLastFailure()));
        }
        return activity.getState() == PendingActivityState.PENDING_ACTIVITY_STATE_SCHEDULED
                ? Optional.of("a node with a free activity slot")
                : Optional.empty();
    }

    /** Returns why the workflow task fails, unless one has completed since. */
    private Optional<String> taskFailure(WorkflowExecution run) {
        var request = GetWorkflowExecutionHistoryReverseRequest.newBuilder()
                .setNamespace(server.namespace())
                .setExecution(run)
                .setMaximumPageSize(PAGE / 10)
                .build();
        return server.read(stub -> stub.getWorkflowExecutionHistoryReverse(request)).stream()
                .flatMap(page -> page.getHistory().getEventsList().stream())
                .takeWhile(event -> !event.hasWorkflowTaskCompletedEventAttributes())
                .filter(HistoryEvent::hasWorkflowTaskFailedEventAttributes)
                .map(HistoryEvent::getWorkflowTaskFailedEventAttributes)
                .filter(failed -> !HARMLESS.contains(failed.getCause()))
                .map(failed -> Halt.message(failed.getFailure()))
                .findFirst();
    }

    private Condition closed(WorkflowExecutionInfo raw, Stored.Progress progress) {
        if (progress.state().closed() && progress.state() != WorkflowState.COMPLETED) {
            return new Condition(
                    progress.state(),
                    progress.waitingFor(),
                    Names.shown(progress.failure(), 2 * Fault.TEXT_MAX),
                    Bytes.EMPTY);
        }
        Bytes kept = progress.result();
        if (kept != null) {
            return new Condition(WorkflowState.COMPLETED, progress.waitingFor(), "", kept);
        }
        if (raw.getStatus() == WorkflowExecutionStatus.WORKFLOW_EXECUTION_STATUS_CANCELED) {
            // The SDK turns a continueAsNew after a cancellation into this end.
            return new Condition(WorkflowState.CANCELLED, "cancelled");
        }
        HistoryEvent end = server.read(stub -> stub.getWorkflowExecutionHistory(closeEvent(raw.getExecution(), false)))
                .flatMap(page -> page.getHistory().getEventsList().stream().findFirst())
                .orElse(HistoryEvent.getDefaultInstance());
        if (end.hasWorkflowExecutionCompletedEventAttributes()) {
            Payload result = end.getWorkflowExecutionCompletedEventAttributes()
                    .getResult()
                    .getPayloads(0);
            return new Condition(
                    WorkflowState.COMPLETED,
                    progress.waitingFor(),
                    "",
                    Stored.decode(Stored.Outcome.class, result).value());
        }
        return end.hasWorkflowExecutionTerminatedEventAttributes()
                ? new Condition(
                        WorkflowState.TERMINATED,
                        end.getWorkflowExecutionTerminatedEventAttributes().getReason())
                : new Condition(WorkflowState.FAILED, "Temporal has ended it as " + raw.getStatus());
    }

    GetWorkflowExecutionHistoryRequest closeEvent(WorkflowExecution run, boolean wait) {
        return GetWorkflowExecutionHistoryRequest.newBuilder()
                .setNamespace(server.namespace())
                .setExecution(run)
                .setWaitNewEvent(wait)
                .setHistoryEventFilterType(HistoryEventFilterType.HISTORY_EVENT_FILTER_TYPE_CLOSE_EVENT)
                .build();
    }

    /** Returns the input of the first run of an execution, unless Temporal has removed that run. */
    Optional<Bytes> firstInput(Found found) {
        return startOf(found.run())
                .flatMap(latest -> found.origin().generation() == 0
                        ? Optional.of(latest)
                        : startOf(found.run().toBuilder()
                                .setRunId(latest.getFirstExecutionRunId())
                                .build()))
                .map(first -> Stored.decode(Stored.Start.class, first.getInput().getPayloads(0))
                        .input());
    }

    private Optional<WorkflowExecutionStartedEventAttributes> startOf(WorkflowExecution run) {
        var request = GetWorkflowExecutionHistoryRequest.newBuilder()
                .setNamespace(server.namespace())
                .setExecution(run)
                .setMaximumPageSize(1)
                .build();
        return server.read(stub -> stub.getWorkflowExecutionHistory(request))
                .flatMap(page -> page.getHistory().getEventsList().stream().findFirst())
                .map(HistoryEvent::getWorkflowExecutionStartedEventAttributes);
    }

    /** Returns the events of a run, which Temporal bounds. */
    List<HistoryEvent> events(WorkflowExecution run) {
        List<HistoryEvent> events = new ArrayList<>();
        var request = GetWorkflowExecutionHistoryRequest.newBuilder()
                .setNamespace(server.namespace())
                .setExecution(run);
        do {
            var page = server.read(stub -> stub.getWorkflowExecutionHistory(request.build()));
            page.ifPresent(found -> events.addAll(found.getHistory().getEventsList()));
            request.setNextPageToken(page.map(found -> found.getNextPageToken()).orElse(ByteString.EMPTY));
        } while (!request.getNextPageToken().isEmpty());
        return events;
    }

    /** Returns the executions that may match a query, ignoring its cursor. Temporal cannot sort them by id. */
    NavigableSet<ListCursors.Position> candidates(WorkflowQuery query) {
        NavigableSet<ListCursors.Position> found = new TreeSet<>();
        forEachCandidate(query, info -> found.add(WorkflowIds.position(info)));
        return found;
    }

    /** Passes on each run that Temporal lists for a query, or throws if they are too many to keep. */
    void forEachCandidate(WorkflowQuery query, Consumer<WorkflowExecutionInfo> action) {
        Iterator<WorkflowExecutionInfo> runs = listed(query).iterator();
        for (int seen = 0; runs.hasNext(); seen++) {
            if (seen == LISTED_MAX) {
                throw new ServiceException(
                        ServiceCodes.TEMPORAL_FAILED,
                        ServiceException.Reason.INVALID,
                        "Temporal has more than " + LISTED_MAX + " matching executions: give a type with a key prefix"
                                + " or a state, or use Temporal's own tools");
            }
            action.accept(runs.next());
        }
    }

    /**
     * Returns the runs that Temporal lists for a query, and reads their pages as they are needed. The state of a run
     * may differ, and a later run may have its key.
     */
    Stream<WorkflowExecutionInfo> listed(WorkflowQuery query) {
        return Stream.iterate(
                        Optional.of(page(query, ByteString.EMPTY)),
                        Optional::isPresent,
                        last -> last.map(ListWorkflowExecutionsResponse::getNextPageToken)
                                .filter(token -> !token.isEmpty())
                                .map(token -> page(query, token)))
                .flatMap(page -> page.orElseThrow().getExecutionsList().stream())
                .filter(info -> {
                    ListCursors.Position name = WorkflowIds.position(info);
                    return (query.type() == null || name.type().equals(query.type()))
                            && name.key().startsWith(query.keyPrefix());
                });
    }

    private ListWorkflowExecutionsResponse page(WorkflowQuery query, ByteString token) {
        var request = ListWorkflowExecutionsRequest.newBuilder()
                .setNamespace(server.namespace())
                .setPageSize(PAGE)
                .setQuery(filter(query))
                .setNextPageToken(token)
                .build();
        return server.read(stub -> stub.listWorkflowExecutions(request)).orElseThrow();
    }

    private String filter(WorkflowQuery query) {
        WorkflowState state = query.state();
        String status = state == null
                ? "!= 'ContinuedAsNew'"
                : switch (state) {
                    // An older server refuses a query that names the status Paused.
                    case RUNNING, WAITING, PARKED ->
                        "NOT IN ('Completed', 'Failed', 'Canceled', 'Terminated', 'ContinuedAsNew', 'TimedOut')";
                    case COMPLETED -> "IN ('Completed', 'Canceled')";
                    case TERMINATED -> "= 'Terminated'";
                    case FAILED, CANCELLED -> "IN ('Failed', 'Canceled', 'TimedOut')";
                };
        String type = query.type();
        // Only a part that needs no quoting goes into the query. The caller compares the whole prefix.
        String prefix = type == null
                ? ""
                : WorkflowIds.name(type, query.keyPrefix()).replaceFirst("(?s)[^\\p{Alnum}/.:$-].*", "");
        prefix = prefix.substring(0, Math.min(prefix.length(), WorkflowIds.KEPT));
        return "TaskQueue = '" + server.taskQueue().replace("\\", "\\\\").replace("'", "\\'") + "' AND ExecutionStatus "
                + status + (prefix.isEmpty() ? "" : " AND WorkflowId STARTS_WITH '" + prefix + "'");
    }
}
