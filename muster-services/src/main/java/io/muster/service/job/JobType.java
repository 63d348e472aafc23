package io.muster.service.job;

import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowHandle;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One kind of job. Each job is an execution of a workflow whose only activity is the method, so it has the history,
 * the search and the repairs of any execution. Implementations are thread-safe.
 *
 * @param <A> the type of the argument; {@link Void} if the method has none
 */
public interface JobType<A extends @Nullable Object> {
    /** {@return the name of its workflow: {@link Jobs#PREFIX} and the name of the job} */
    String name();

    /**
     * Enqueues a job under a new key. If the outcome of the call is unknown, a repetition may enqueue a second one.
     *
     * @param argument the argument, at most 256 KiB when encoded
     * @return the job, which is committed
     * @throws io.muster.OverloadedException if its queue or its shard is full
     */
    default WorkflowHandle<@Nullable Void> enqueue(A argument) {
        return enqueue(null, argument, StartOptions.DEFAULT);
    }

    /**
     * Enqueues a job, unless one with this key and an equal argument exists. A job that was cancelled or terminated
     * does not count. An existing job keeps its time; {@link #reschedule} changes it.
     *
     * @param key the identity of the job until its retention ends, 1 to 255 characters; or null for a new one
     * @param argument the argument
     * @param options its delay or time, its queue key, its priority and its attributes
     * @return the job, which tells whether this call has {@linkplain WorkflowHandle#created created} it
     * @throws io.muster.ServiceException with {@code CONFLICT} if the key was used with another argument
     * @throws io.muster.OverloadedException if its queue or its shard is full
     */
    WorkflowHandle<@Nullable Void> enqueue(@Nullable String key, A argument, StartOptions options);

    /**
     * Moves the job with this key to another time, or enqueues it if there is none. In one step, a new job with this
     * argument and these options replaces one that waits, is parked or has ended. A running attempt is not interrupted:
     * the new job replaces it when it ends. Of several calls, the last one counts.
     *
     * @param key the identity of the job, 1 to 255 characters
     * @param argument the argument, which may differ from the earlier one
     * @param options its delay or time, and all else as for a new job; {@code ifClosed} is ignored
     * @return the job; {@link WorkflowHandle#created} is false if it has to wait for a running attempt
     * @throws io.muster.OverloadedException if the key is new, and its queue or its shard is full
     * @throws io.muster.ServiceException with {@code UNAVAILABLE}, and without any effect, while a member runs a
     *     version of Muster that lacks this method
     */
    WorkflowHandle<@Nullable Void> reschedule(String key, A argument, StartOptions options);

    /**
     * Enqueues many jobs under new keys.
     *
     * @param arguments the argument of each
     * @return what has happened to each, in the same order
     */
    default List<Enqueued> enqueueAll(Collection<? extends A> arguments) {
        return enqueueAll(arguments, _ -> null, _ -> StartOptions.DEFAULT);
    }

    /**
     * Enqueues many jobs, with few log entries. A wrong argument or a lack of room enqueues none. The call is not
     * atomic: after a failure with an unknown outcome, repeat it with the same keys.
     *
     * @param arguments the argument of each, at most 100,000
     * @param keys gives the key of each, or null for a new one
     * @param options gives the options of each
     * @return what has happened to each, in the same order
     * @throws io.muster.OverloadedException if a queue or a shard has no room for all
     */
    List<Enqueued> enqueueAll(
            Collection<? extends A> arguments,
            Function<? super A, @Nullable String> keys,
            Function<? super A, StartOptions> options);

    /**
     * {@return a job, without checking that it exists}
     *
     * @param key its key
     */
    WorkflowHandle<@Nullable Void> handle(String key);

    /**
     * Ends a job at once. A running attempt is interrupted, and may have had its effect.
     *
     * @param key its key
     * @return false if there is no such job, or it has ended
     */
    boolean cancel(String key);
}
