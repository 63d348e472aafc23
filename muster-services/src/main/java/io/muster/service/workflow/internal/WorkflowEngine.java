package io.muster.service.workflow.internal;

import io.muster.codec.Added;
import io.muster.service.internal.Bytes;
import io.muster.service.workflow.HistoryEntry;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Stores and runs executions, for one node. Implementations are thread-safe. They run workflow code by {@link
 * WorkflowType#run} and activities by {@link ActivityType#attempt}, and throw the exceptions of {@link Refusals}.
 */
public interface WorkflowEngine {
    /** The most unread signals of one execution. */
    int SIGNALS_MAX = 1000;

    /** The most mismatches that {@link #verify} reports. */
    int MISMATCHES_MAX = 1000;

    /**
     * An execution with its result.
     *
     * @param info its description
     * @param result its encoded result, if it has completed
     * @param fault the exception that has failed it, or null
     */
    record Snapshot(
            WorkflowInfo info,
            Bytes result,
            @Added(level = 2) @Nullable Fault fault) {}

    /**
     * How an execution was started.
     *
     * @param runId its id
     * @param input its first input
     */
    record Started(String runId, Bytes input) {}

    /** Starts an execution unless one with the same key and input exists, and returns its run id. */
    String start(WorkflowType type, String key, Bytes input);

    /** Returns how an execution was started, or empty if the engine no longer has its input. */
    Optional<Started> started(String type, String key);

    /** Returns an execution, as of a moment after the call. */
    Optional<Snapshot> find(String type, String key);

    /** Returns an execution when it is closed, or at the limit. */
    Snapshot await(String type, String key, Duration limit) throws InterruptedException;

    /** Returns the recorded steps of an execution. */
    List<HistoryEntry> history(String type, String key);

    /** Adds a signal, once for each idempotency key. */
    void signal(String type, String key, String name, Bytes value, @Nullable String idempotencyKey);

    /** Requests the cancellation of an execution. */
    void cancel(String type, String key);

    /** Closes an execution without running its code. */
    void terminate(String type, String key, String reason);

    /** Replays a parked execution. */
    void resume(String type, String key);

    /** Returns a page of executions. */
    WorkflowPage list(WorkflowQuery query);

    /** Replays the open executions without effects, and returns those that do not match or draw a warning. */
    List<WorkflowMismatch> verify();

    /** Returns why this node must not report that it is ready, or empty. */
    Optional<String> unready();

    /** Stops the workers that the engine has of its own, and gives their work a grace. Callers can still use it. */
    default void drain(Duration grace) {}

    /** Ends the engine's threads and connections. */
    void stop();
}
