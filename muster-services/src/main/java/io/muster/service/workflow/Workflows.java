package io.muster.service.workflow;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Starts, finds and inspects workflow executions, on any node. Implementations are thread-safe. */
public interface Workflows {
    /**
     * Starts an execution, unless one with this key and an equal input exists. It is safe to repeat.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param key the identity of the execution until its retention ends, 1 to 255 characters
     * @param input the input, at most 256 KiB when encoded
     * @return the execution, which is committed
     * @throws io.muster.ServiceException with {@code CONFLICT} if the key was used with another input
     * @throws io.muster.OverloadedException if the shard is full
     */
    <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> start(
            Class<? extends WorkflowCode<I, O>> type, String key, I input);

    /**
     * Starts an execution under the key that {@link #keyOf} derives from its input.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param input the input
     * @return the execution
     */
    default <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> start(
            Class<? extends WorkflowCode<I, O>> type, I input) {
        return start(type, keyOf(type, input), input);
    }

    /**
     * Starts an execution and {@linkplain WorkflowHandle#join waits} for its result.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param key the key
     * @param input the input
     * @param limit the maximum time to wait
     * @return the result
     * @throws InterruptedException if the thread is interrupted
     * @throws TimeoutException if the execution is still open; it continues
     */
    default <I extends @Nullable Object, O extends @Nullable Object> O execute(
            Class<? extends WorkflowCode<I, O>> type, String key, I input, Duration limit)
            throws InterruptedException, TimeoutException {
        return start(type, key, input).join(limit);
    }

    /**
     * {@return the SHA-256 of an encoded input, in hexadecimal}
     *
     * @param <I> the input type
     * @param type the workflow's class
     * @param input the input
     */
    <I extends @Nullable Object> String keyOf(Class<? extends WorkflowCode<I, ?>> type, I input);

    /**
     * {@return a handle, without checking that the execution exists}
     *
     * @param <O> the result type
     * @param type the workflow's class
     * @param key the key
     */
    <O extends @Nullable Object> WorkflowHandle<O> handle(Class<? extends WorkflowCode<?, O>> type, String key);

    /**
     * {@return the operator's view of an execution, without checking that it exists}
     *
     * @param type the name of the workflow, whose code this node need not have
     * @param key the key
     */
    WorkflowExecution execution(String type, String key);

    /**
     * {@return a page of the open and the retained executions}
     *
     * @param query the filters and the cursor
     * @throws IllegalArgumentException if the cursor is not that of a page
     */
    WorkflowPage list(WorkflowQuery query);

    /**
     * Replays all open executions with this node's code, on the calling thread. It runs no activity and writes nothing.
     *
     * @return the first 1,000 executions that the code would park or lacks the workflow for; empty if all match
     */
    List<WorkflowMismatch> verify();

    /** {@return why {@code muster.workflow.verify} keeps this node unready, or empty} */
    Optional<String> unready();
}
