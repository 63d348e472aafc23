package io.muster.service.workflow;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts, finds and inspects workflow executions, on any node. Implementations are thread-safe. */
public interface Workflows {
    /**
     * Starts an execution, unless one with this key and an equal input exists. It is safe to repeat. In the write
     * of a replicated bean, the start is part of that write, and a conflict parks it instead of throwing.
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
     * {@return the SHA-256 of an encoded input, in hexadecimal} As a key, it makes all starts with equal inputs one
     * execution. It changes when the class of the input gains a field.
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

    /** {@return why changed workflow code keeps this node unready, or empty} */
    Optional<String> unready();

    /**
     * Like {@link #start(Class, String, Object)}, with options.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param key the key
     * @param input the input
     * @param options a delay, a deadline, attributes, and the rule for the key of a closed execution
     * @return the execution, which tells whether this call has {@linkplain WorkflowHandle#created created} it
     */
    <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> start(
            Class<? extends WorkflowCode<I, O>> type, String key, I input, StartOptions options);

    /**
     * Starts many executions with few log entries. The call is not atomic, and is safe to repeat after a failure.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param inputs the input for each key, at most 100,000
     * @return the outcome for each key, in the order of {@code inputs}
     * @throws io.muster.OverloadedException if a shard or a queue has no room for its share
     */
    default <I extends @Nullable Object, O extends @Nullable Object> Map<String, StartOutcome> startAll(
            Class<? extends WorkflowCode<I, O>> type, Map<String, ? extends I> inputs) {
        return this.<I, O>startAll(type, inputs, StartOptions.DEFAULT);
    }

    /**
     * Like {@link #startAll(Class, Map)}, with options. If they replace closed executions, a repetition of the call
     * starts those again that have closed in the meantime.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param inputs the input for each key, at most 100,000
     * @param options the options of each execution
     * @return the outcome for each key, in the order of {@code inputs}
     * @throws io.muster.OverloadedException if a shard or a queue has no room for its share
     */
    <I extends @Nullable Object, O extends @Nullable Object> Map<String, StartOutcome> startAll(
            Class<? extends WorkflowCode<I, O>> type, Map<String, ? extends I> inputs, StartOptions options);

    /**
     * Sends a signal to an open execution, whatever its input. If there is none, it starts one that has the signal
     * before its code begins.
     *
     * @param <I> the input type
     * @param <O> the result type
     * @param type the workflow's class
     * @param key the key
     * @param input the input of a new execution
     * @param signal the name of the signal
     * @param value its value
     * @param idempotencyKey a key of the signal that is unique within the execution, or null
     * @param options the options of a new execution
     * @return the execution
     * @throws io.muster.ServiceException with {@code CLOSED} if the key belongs to a closed execution that the options
     *     do not replace
     */
    <I extends @Nullable Object, O extends @Nullable Object> WorkflowHandle<O> signalWithStart(
            Class<? extends WorkflowCode<I, O>> type,
            String key,
            I input,
            String signal,
            Object value,
            @Nullable String idempotencyKey,
            StartOptions options);

    /**
     * {@return a page of the open and the retained executions, the latest start first} Its cost depends on the size of
     * the page, and not on the number of executions.
     *
     * @param search the filters and the cursor
     * @throws IllegalArgumentException if the cursor is not that of a search
     */
    WorkflowPage search(WorkflowSearch search);

    /** {@return the numbers of the open and the retained executions, by type and state} */
    List<WorkflowSearch.Count> counts();

    /**
     * Applies an action to one page of a search. It skips the executions whose state the action does not apply to.
     *
     * @param action the action
     * @param page the filters, the cursor and the size of the page
     * @param dryRun whether to count the executions and change nothing
     * @return what was done, and the cursor of the next page
     */
    WorkflowSearch.Progress applyToPage(WorkflowSearch.Action action, WorkflowSearch page, boolean dryRun);

    /**
     * Applies an action to all executions that a search finds, each once. It is not atomic: if the call fails, continue
     * from the last cursor that was reported.
     *
     * @param action the action
     * @param search the filters
     * @param dryRun whether to count the executions and change nothing
     * @param onProgress gets the sums after each page
     * @return the final sums
     */
    default WorkflowSearch.Progress applyToAll(
            WorkflowSearch.Action action,
            WorkflowSearch search,
            boolean dryRun,
            Consumer<WorkflowSearch.Progress> onProgress) {
        WorkflowSearch.Progress sum = new WorkflowSearch.Progress(0, 0, 0, List.of(), search.cursor());
        do {
            sum = sum.plus(applyToPage(action, search.withCursor(sum.cursor()), dryRun));
            onProgress.accept(sum);
        } while (!sum.cursor().isEmpty());
        return sum;
    }

    /**
     * Replays an exported history with this node's code, on the calling thread. It runs no activity and writes nothing.
     *
     * @param history what {@link WorkflowExecution#export} has returned, in any cluster
     * @return where the code differs from the history, or empty if it matches
     * @throws IllegalArgumentException if the text is no exported history
     */
    Optional<WorkflowMismatch> verify(String history);
}
