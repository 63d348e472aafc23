package io.muster.service.workflow.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.RetryStep;
import io.muster.service.workflow.WorkflowDetails;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowSearch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The calls on one execution, in the engine that stores it. The execution need not exist; the calls then throw the
 * exceptions of {@link Refusals}. Implementations are thread-safe.
 */
public interface StoredExecution {
    /**
     * Returns the calls on the work that began with a run id. They throw {@link Refusals#replaced} if an unrelated
     * start has taken the key. For null, they reach whatever has the key.
     */
    StoredExecution boundTo(@Nullable String firstRunId);

    /** Returns the execution, or empty if there is none. The read is linearizable. */
    Optional<WorkflowEngine.Snapshot> find();

    /** Returns the last execution with the key that has ended, if the engine still has it. */
    default Optional<WorkflowEngine.Snapshot> lastEnded() {
        return find().filter(found -> found.info().state().closed());
    }

    /** Returns how the execution was started, or empty if the engine no longer has its input. */
    Optional<WorkflowEngine.Started> started();

    /** Returns the outcome of the start that had an idempotency key, if the engine keeps it. */
    default Optional<WorkflowEngine.Launched> launchedUnder(@Nullable String idempotencyKey) {
        return Optional.empty();
    }

    /** Returns whether the calls that close, resume, restart and delete the execution take the key of a request. */
    default boolean takesRequestKey() {
        return false;
    }

    /** Returns whether the engine can retry the execution from a step, and export its history. */
    default boolean hasJournal() {
        return false;
    }

    /** Waits until the execution is closed or {@code limit} has passed, and returns it. */
    WorkflowEngine.Snapshot await(Duration limit) throws InterruptedException;

    /** Returns the recorded steps of the execution. */
    List<HistoryEntry> history();

    /** Adds a signal, once for each idempotency key. */
    void signal(String name, Bytes value, @Nullable String idempotencyKey);

    /** Requests the cancellation of the execution. */
    void cancel();

    /** Closes the execution without running its code. */
    void terminate(String reason);

    /** Replays a parked execution. */
    void resume();

    /** Returns the operators' view of the execution, with its input, its result and the values of its steps. */
    WorkflowDetails details();

    /** Returns the sensitive fields that the nodes have reported to the store of the execution. */
    default List<String> sensitiveFields() {
        return List.of();
    }

    /** Continues a failed or parked execution from a position, or from its failed step if that is -1. */
    void retry(int slot, boolean anew);

    /** Returns the steps that {@link #retry} would run again, or throws what it would throw. */
    List<RetryStep> previewRetry(int slot, boolean anew);

    /** Cancels an execution that a search has found. A repeated cancellation is skipped unless it is parked. */
    void cancelOnce(WorkflowInfo info, WorkflowSearch search);

    /** Runs a closed or parked execution again. */
    void restart();

    /** Deletes a closed execution. */
    void delete();

    /** Waits until a published value differs from {@code known} or is final, for at most {@code limit}. */
    WorkflowEngine.Published published(String name, @Nullable Bytes known, Duration limit) throws InterruptedException;

    /**
     * Adds a request once for each idempotency key, and returns its answer, or null after {@code limit}. The encoded
     * value of the request must contain that key too.
     */
    WorkflowEngine.@Nullable Answer request(WorkflowEngine.Message request, Duration limit) throws InterruptedException;

    /** Returns the history of the execution as text. */
    default String export() {
        throw Refusals.unsupported("export");
    }
}
