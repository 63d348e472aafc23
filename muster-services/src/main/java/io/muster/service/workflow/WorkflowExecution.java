package io.muster.service.workflow;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An execution as an operator sees it, without the Java types of its workflow. No method runs the application's code,
 * and reads are linearizable. Implementations are thread-safe.
 *
 * <p>All methods but {@link #find} throw {@link io.muster.ServiceException} with {@code NOT_FOUND} if there is no such
 * execution. Changes throw it with {@code CLOSED} if the execution has ended.
 */
public interface WorkflowExecution {
    /** {@return the name of the workflow} */
    String type();

    /** {@return the key} */
    String key();

    /** {@return the description, or empty if the execution never started or its retention has ended} */
    Optional<WorkflowInfo> find();

    /** {@return the description} */
    WorkflowInfo describe();

    /** {@return the recorded steps of the current run, by slot; empty if a full shard has dropped them} */
    List<HistoryEntry> history();

    /**
     * Waits for the end.
     *
     * @param limit the maximum time to wait
     * @return the description at the end, or at the limit
     * @throws InterruptedException if the thread is interrupted
     */
    WorkflowInfo await(Duration limit) throws InterruptedException;

    /**
     * Sends a signal, which is kept until the code receives it.
     *
     * @param name the signal name
     * @param value a value of an encodable class that is not generic, such as a string or a record
     * @throws io.muster.OverloadedException if 1,000 signals are unread, or the shard is full
     */
    default void signal(String name, Object value) {
        signal(name, value, null);
    }

    /**
     * Sends a signal once, however often the call is repeated with the same key.
     *
     * @param name the signal name
     * @param value as for {@link #signal(String, Object)}
     * @param idempotencyKey a key that is unique within this execution, or null
     * @throws io.muster.IdempotencyConflictException if the key was used for another signal
     */
    void signal(String name, Object value, @Nullable String idempotencyKey);

    /**
     * Asks the execution to cancel, without waiting. If the code has caught an earlier cancellation, it gets this one
     * too. A parked execution runs the compensations that it had registered.
     */
    void cancel();

    /**
     * Ends the execution at once. No compensation runs; running activities are interrupted.
     *
     * @param reason the text for {@link WorkflowInfo#failure}
     */
    void terminate(String reason);

    /** Replays a parked execution, and tries a failed compensation again. It has no effect on another open one. */
    void resume();
}
