package io.muster.service.workflow;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An execution as an operator sees it, without the Java types of its workflow. No method runs the application's code,
 * and reads are linearizable. Implementations are thread-safe.
 *
 * <p>All methods but {@link #find} throw {@link io.muster.ServiceException} with {@code NOT_FOUND} if there is no such
 * execution. Changes throw it with {@code CLOSED} if the execution has ended. The methods with a time limit also wait
 * for a start that is committed to the outbox and not relayed yet.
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

    /**
     * {@return the recorded steps of the current run, by slot}
     *
     * @throws io.muster.ServiceException if a full shard has evicted them
     */
    List<HistoryEntry> history();

    /**
     * Waits until the execution has ended.
     *
     * @param limit the maximum time to wait
     * @return the description when the execution has ended or {@code limit} has passed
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

    /** {@return the description and the history, with their values} No class of the application is needed. */
    WorkflowDetails details();

    /**
     * Continues a failed or parked execution from the step that has failed. Steps that have succeeded keep their
     * results, and the others keep their idempotency keys. Only a step that a compensation has undone runs again under
     * a new key. A child continues in the same way.
     *
     * @throws io.muster.ServiceException with {@code CONFLICT} if the execution cannot be retried; the text says why
     * @throws io.muster.OverloadedException if closed executions are kept in a store, and the shard's open work takes
     *     twice {@code muster.shard.max-bytes}
     */
    void retry();

    /**
     * Like {@link #retry()}, but runs all steps from {@code slot} on again. Those that have succeeded get new
     * idempotency keys; the others keep theirs. The retry starts earlier if a compensation has undone an earlier step.
     * Signals that the repeated steps had received are delivered again, except that of the step at {@code slot}.
     *
     * @param slot the {@linkplain HistoryEntry#slot slot} of the first step that runs again
     */
    void retry(int slot);

    /**
     * Like {@link #retry(int)}, but all steps from the slot on get new idempotency keys. Use it if an external system
     * keeps returning its first refusal for a key. A step that took effect but whose answer was lost takes effect a
     * second time.
     *
     * @param slot the {@linkplain HistoryEntry#slot slot} of the first step that runs anew
     */
    void retryAnew(int slot);

    /**
     * {@return the recorded activities and children that {@link #retry()} would run again, at most 10,000} A child that
     * continues is represented by its own steps. The call changes nothing.
     *
     * @throws io.muster.ServiceException if the retry would be refused
     */
    List<RetryStep> previewRetry();

    /**
     * {@return the steps that a retry from a slot would run again, as {@link #previewRetry()} does}
     *
     * @param slot the slot of the first step that runs again
     * @param anew true for {@link #retryAnew}, and false for {@link #retry(int)}
     */
    List<RetryStep> previewRetry(int slot, boolean anew);

    /**
     * Runs a closed or parked execution again from the top, with its first input and a new run id.
     *
     * @throws io.muster.ServiceException with {@code CONFLICT} if the execution is active, or its input is not kept
     * @throws io.muster.OverloadedException if closed executions are kept in a store, and the shard's open work takes
     *     twice {@code muster.shard.max-bytes}
     */
    void restart();

    /**
     * Deletes a closed execution, so that its key is free.
     *
     * @throws io.muster.ServiceException with {@code CONFLICT} if the execution is open
     */
    void delete();

    /**
     * {@return the value that the code has last {@linkplain WorkflowContext#publish published} under a name, or empty}
     *
     * @param <T> the type of the value
     * @param name its name
     * @param type its class, or a sealed interface that permits it
     */
    <T> Optional<T> published(String name, Class<T> type);

    /**
     * Waits until a published value meets a condition. A value that is soon replaced may be missed.
     *
     * @param <T> the type of the value
     * @param name its name
     * @param type its class
     * @param condition accepts the value that is waited for
     * @param limit the maximum time to wait
     * @return the value; empty at the limit, or if the execution has closed without such a value
     * @throws InterruptedException if the thread is interrupted
     */
    <T> Optional<T> awaitPublished(String name, Class<T> type, Predicate<? super T> condition, Duration limit)
            throws InterruptedException;

    /**
     * Sends a request, which is kept until the code {@linkplain WorkflowContext#receiveRequest receives} it, and waits
     * for the answer. A repetition with the same key gets the same answer, also after the execution has closed.
     *
     * @param <R> the type of the answer
     * @param name the name of the request
     * @param value as for {@link #signal(String, Object)}
     * @param answerType the class of the answer, or a sealed interface that permits it
     * @param idempotencyKey a key that is unique within this execution, or null
     * @param limit the maximum time to wait
     * @return the answer
     * @throws RequestRefusedException if the code has refused the request
     * @throws io.muster.ServiceException with {@code CLOSED} if the execution has ended without an answer, or with
     *     {@code CONFLICT} if the key was used for another request
     * @throws TimeoutException if there is no answer yet; the request stays
     * @throws InterruptedException if the thread is interrupted
     */
    <R> R request(String name, Object value, Class<R> answerType, @Nullable String idempotencyKey, Duration limit)
            throws InterruptedException, TimeoutException;

    /**
     * {@return the journal of the current run as text, for {@link Workflows#verify(String)}} It holds all values
     * unmasked, also {@code @Sensitive} ones.
     */
    String export();
}
