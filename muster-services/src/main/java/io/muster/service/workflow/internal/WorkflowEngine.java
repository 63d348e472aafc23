package io.muster.service.workflow.internal;

import io.muster.codec.type.Added;
import io.muster.release.OpenWork;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.StartOutcome;
import io.muster.service.workflow.WorkflowInfo;
import io.muster.service.workflow.WorkflowMismatch;
import io.muster.service.workflow.WorkflowPage;
import io.muster.service.workflow.WorkflowQuery;
import io.muster.service.workflow.WorkflowSearch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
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
     * @param evicted whether only its key, its id and its state are kept
     * @param first the id of the first execution of the work that it continues, or null if it is the first
     */
    record Snapshot(
            WorkflowInfo info,
            Bytes result,

            @Added(level = Levels.JOBS_AND_RETRIES) @Nullable
            Fault fault,

            @Added(level = Levels.EVICTION) boolean evicted,
            @Added(level = Levels.FIRST_RUNS) @Nullable String first) {
        /** Returns whether this execution does the work that began with an id. Any execution matches null. */
        public boolean belongsTo(@Nullable String firstRunId) {
            return firstRunId == null || firstRunId.equals(firstRunId());
        }

        /** Returns the id that all executions of this work share. */
        public String firstRunId() {
            return first == null ? info.runId() : first;
        }
    }

    /**
     * How an execution was started.
     *
     * @param runId its id
     * @param firstRunId as in {@link Launched}
     * @param input its first input
     */
    record Started(String runId, @Nullable String firstRunId, Bytes input) {}

    /**
     * What a start asks for besides its input.
     *
     * @param options the caller's options
     * @param context the values of the context carriers
     * @param signal a signal that a new execution has from its beginning, or null
     * @param order its position among the waiting work of a queue, as a time in microseconds
     * @param idempotencyKey makes a repetition return the first outcome whatever has happened since, or null
     * @param generatedKey whether Muster has generated the key of the execution
     */
    record Launch(
            StartOptions options,
            SortedMap<String, String> context,
            @Nullable Message signal,
            long order,
            @Nullable String idempotencyKey,
            boolean generatedKey) {
        /** Returns this launch with the idempotency key of its command. */
        public Launch withKeys(@Nullable String once, boolean generated) {
            return new Launch(options, context, signal, order, once, generated);
        }
    }

    /**
     * A request, or the signal of a {@code signalWithStart}.
     *
     * @param name its name
     * @param value its encoded value
     * @param idempotencyKey its key, or the empty string
     */
    record Message(String name, Bytes value, String idempotencyKey) {}

    /**
     * The outcome of a start.
     *
     * @param runId the id of the execution
     * @param created whether this call has created it
     * @param firstRunId the {@link Snapshot#firstRunId} of the execution; null if the engine cannot tell it
     */
    record Launched(String runId, boolean created, @Nullable String firstRunId) {}

    /**
     * The answer to a request.
     *
     * @param value the encoded answer, or no bytes
     * @param refusal why the request was refused, or null
     */
    record Answer(Bytes value, @Nullable String refusal) {}

    /**
     * A published value.
     *
     * @param value its bytes, or null if there is none
     * @param closed whether the execution has ended, so that the value is final
     */
    record Published(@Nullable Bytes value, boolean closed) {}

    /**
     * Starts an execution unless one with the same key and input exists. With a signal, an open execution of any input
     * gets that signal instead.
     */
    Launched start(WorkflowType type, String key, Bytes input, Launch launch);

    /**
     * Starts many jobs (or workflows, if {@code startsWorkflowsInBulk}), and returns the outcome of each start. It
     * checks for room before it starts the first.
     *
     * @param keys the execution key of each start
     */
    default List<StartOutcome> startAll(List<String> keys, List<StoredStart> starts) {
        throw Refusals.unsupported("a job");
    }

    /** Replaces the job that has a key as soon as none of its attempts runs, or starts it. */
    default Launched reschedule(String key, StoredStart start, @Nullable String idempotencyKey) {
        throw Refusals.unsupported("a job");
    }

    /** Returns whether the key of every execution stays taken for its {@code keyWindow}. */
    default boolean leavesReceipts() {
        return false;
    }

    /** Returns whether {@link #startAll} also takes workflows that are not jobs. */
    default boolean startsWorkflowsInBulk() {
        return false;
    }

    /** Returns an execution, or empty if it is unknown. The read is linearizable. */
    Optional<Snapshot> find(String type, String key);

    /**
     * Returns an object for operating on an execution, which need not exist. Do not keep the object: another engine may
     * store a later execution with the same type and key.
     */
    StoredExecution execution(String type, String key);

    /** Returns the id that {@linkplain StoredExecution#boundTo binds} calls to a run. Throws if that run is gone. */
    default String firstRunIdOf(String type, String key, String runId) {
        Snapshot found = find(type, key).orElseThrow(() -> Refusals.unknown(type, key));
        if (!found.info().runId().equals(runId)) {
            throw Refusals.otherRun(type, key);
        }
        return found.firstRunId();
    }

    /** Like {@link StoredExecution#await}, for an execution that the current application call has just created. */
    default Snapshot awaitCreated(String type, String key, Launched run, Duration limit) throws InterruptedException {
        return execution(type, key).boundTo(run.firstRunId()).await(limit);
    }

    /** Returns a page of executions. */
    WorkflowPage list(WorkflowQuery query);

    /** Returns a page of executions, the latest start first. */
    WorkflowPage search(WorkflowSearch search);

    /** Returns the numbers of executions, in any order. */
    List<WorkflowSearch.Count> counts();

    /** Replays an exported history without effects. */
    default Optional<WorkflowMismatch> verify(String history) {
        throw Refusals.unsupported("the replay of an exported history");
    }

    /** Replays the open executions without effects, and returns those that do not match or draw a warning. */
    List<WorkflowMismatch> verify();

    /** Returns why this node is ready although it runs no workflows, or empty. */
    default Optional<String> outage() {
        return Optional.empty();
    }

    /** Replays the open executions that this node's replicas hold, without effects and without a leader. */
    default void replayLocally(OpenWork.Listener listener) {}

    /** Stops the engine's own workers, which get {@code grace} to finish. Callers can still use the engine. */
    default void drain(Duration grace) {}

    /** Ends the engine's threads and connections. */
    void stop();
}
