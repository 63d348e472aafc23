package io.muster.service.workflow;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The durable operations of one execution. Only the thread that runs {@link WorkflowCode#run} may call them. Each call
 * that adds a step, and each wait, may throw {@link CancelledException}.
 */
public interface WorkflowContext {
    /** Workflow code without a result. */
    interface Action {
        /**
         * Runs the code.
         *
         * @throws Exception if it fails
         */
        void run() throws Exception;
    }

    /** {@return the key of this execution} */
    String key();

    /** {@return the unique id of this execution} */
    String runId();

    /** {@return the workflow's version when this execution started, or last continued as new} */
    int version();

    /** {@return the log time of the latest awaited outcome, or of the start; the same in every replay} */
    Instant now();

    /**
     * {@return a generator that yields the same numbers in every replay} They derive from a secret that callers do not
     * see. Only a run that began before all members had a version of Muster with that secret has predictable numbers.
     */
    RandomGenerator random();

    /**
     * Sets the text that {@link WorkflowInfo#status} shows. It is stored with the execution's next log entry, or after
     * 100 ms.
     *
     * @param text the status; it is cut at 500 characters
     */
    void status(String text);

    /**
     * Waits without holding a thread. A restart does not move the due time.
     *
     * @param duration the time to wait, at most 100 years; a negative one counts as zero
     */
    void sleep(Duration duration);

    /**
     * {@return a task that ends after a time}
     *
     * @param duration as for {@link #sleep}
     */
    Task<@Nullable Void> timer(Duration duration);

    /**
     * Takes the oldest unread signal of a name, and waits for one if there is none. A signal of another type is set
     * aside: the history shows it, and the wait continues.
     *
     * @param <T> the type of the value
     * @param name the signal name
     * @param type the class of the value, or a sealed interface that permits it
     * @param limit the maximum time to wait
     * @return the value, or empty after the limit
     * @throws io.muster.ServiceException if the value has this type, but the class can no longer decode it
     */
    <T> Optional<T> receive(String name, Class<T> type, Duration limit);

    /**
     * Like {@link #receive(String, Class, Duration)}, but without a limit.
     *
     * @param <T> the type of the value
     * @param name the signal name
     * @param type the class of the value
     * @return the value
     */
    <T> T receive(String name, Class<T> type);

    /**
     * Starts an activity without waiting for it.
     *
     * @param <T> its result type
     * @param call code that calls one activity and returns its result unchanged
     * @return the running activity
     */
    <T extends @Nullable Object> Task<T> start(Callable<T> call);

    /**
     * Starts an activity that has no result, without waiting for it.
     *
     * @param call code that calls one activity
     * @return the running activity
     */
    Task<@Nullable Void> start(Action call);

    /**
     * Starts a child workflow, once. It is cancelled if it is still open when this execution ends or is cancelled.
     *
     * @param <I> its input type
     * @param <O> its result type
     * @param type its class
     * @param input its input
     * @return the running child
     */
    <I extends @Nullable Object, O extends @Nullable Object> Task<O> child(
            Class<? extends WorkflowCode<I, O>> type, I input);

    /**
     * Waits until one of some tasks has ended, in any way. The others continue, but an activity among them starts
     * no further attempt once the code has ended.
     *
     * @param <T> the type of the tasks
     * @param tasks at least one task of this execution
     * @return the task that ended first
     */
    <T extends Task<?>> T any(List<T> tasks);

    /**
     * Like {@link #any(List)}.
     *
     * @param tasks at least one task of this execution
     * @return the task that ended first
     */
    default Task<?> any(Task<?>... tasks) {
        return any(List.of(tasks));
    }

    /**
     * Registers code that runs if the execution fails or is cancelled. Compensations run in reverse order and cannot be
     * cancelled. One that throws parks the execution.
     *
     * <p>Register a compensation right after the step that it undoes. A {@linkplain WorkflowExecution#retry() retry}
     * runs the undone steps again under new idempotency keys: the last activity or child before this call, and those
     * that the code has joined since that step began. If the last steps were started together, only the joined ones
     * count as undone, or all if none was joined.
     *
     * @param undo workflow code, usually one activity call
     */
    void compensate(Action undo);

    /**
     * Like {@link #compensate}, for a compensation that is registered before the step that it undoes. It therefore
     * also runs if that step fails, and a retry repeats no earlier step for it.
     *
     * @param undo workflow code, usually one activity call
     */
    void compensateNext(Action undo);

    /**
     * Ends this run and starts the workflow again, with an empty journal, the current version and the same key. Unread
     * signals are kept; compensations are dropped.
     *
     * @param <T> any type, so that the call can follow {@code return}
     * @param input the next input, of the workflow's input type
     * @return never: the call unwinds the thread
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // it never returns
    <T extends @Nullable Object> T continueAsNew(@Nullable Object input);

    /**
     * Takes the oldest unread request of a name, and waits for one if there is none. Requests and signals share their
     * names: a signal is taken too, and its answer goes nowhere. A request of another type is refused.
     *
     * @param <T> the type of the value
     * @param name the name of the request
     * @param type the class of the value, or a sealed interface that permits it
     * @param limit the maximum time to wait
     * @return the request, or empty after the limit
     */
    <T> Optional<Request<T>> receiveRequest(String name, Class<T> type, Duration limit);

    /**
     * Like {@link #receiveRequest(String, Class, Duration)}, but without a limit.
     *
     * @param <T> the type of the value
     * @param name the name of the request
     * @param type the class of the value
     * @return the request
     */
    <T> Request<T> receiveRequest(String name, Class<T> type);

    /**
     * Sets a value that any node can {@linkplain WorkflowExecution#published read} without a replay. It is no step, so
     * adding the call needs no new version. The value is stored with the next entry, or after 100 ms.
     *
     * @param name the name of the value; an execution has at most 100, with 256 KiB in all
     * @param value a value of an encodable class that is not generic, such as an enum constant or a record
     */
    void publish(String name, Object value);

    /**
     * {@return whether the code is repeating what an earlier replay has done} The steps that the code makes must never
     * depend on this value.
     */
    boolean replaying();

    /** {@return a logger with the name of the workflow class, which is silent while {@link #replaying}} */
    System.Logger logger();
}
