package io.muster.service.job;

import io.muster.service.workflow.WorkflowHandle;
import io.muster.service.workflow.internal.WorkflowType;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Enqueues background jobs, on any node. Implementations are thread-safe.
 *
 * <pre>{@code
 * jobs.enqueue(Mailer::send, mail);
 * jobs.of(Mailer::send).enqueue("reminder-" + id, mail, StartOptions.DEFAULT.withDelay(Duration.ofDays(3)));
 * }</pre>
 *
 * <p>A job that the write of a replicated bean enqueues is part of that write, and is enqueued once. Inside the write,
 * its handle gives only the type, the key and the run id.
 */
public interface Jobs {
    /** What the name of a job's workflow begins with, in searches and in the management API. */
    String PREFIX = WorkflowType.JOB_PREFIX;

    /**
     * {@return the job that a method is declared as}
     *
     * @param <B> the class that has the method
     * @param <A> the type of its argument
     * @param method such as {@code Mailer::send}
     * @throws io.muster.ServiceException with {@code MISUSE} if the method is no job on this node
     */
    <B, A extends @Nullable Object> JobType<A> of(JobMethod<B, A> method);

    /**
     * {@return the job that a method without a parameter is declared as} Its argument is null.
     *
     * @param <B> the class that has the method
     * @param method such as {@code Cleanup::run}
     */
    <B> JobType<@Nullable Void> of(JobMethod.WithoutArgument<B> method);

    /**
     * {@linkplain JobType#enqueue(Object) Enqueues} a job under a new key.
     *
     * @param <B> the class that has the method
     * @param <A> the type of its argument
     * @param method such as {@code Mailer::send}
     * @param argument the argument
     * @return the job, which is committed
     */
    default <B, A extends @Nullable Object> WorkflowHandle<@Nullable Void> enqueue(JobMethod<B, A> method, A argument) {
        return this.<B, A>of(method).enqueue(argument);
    }

    /**
     * Declares a job, in programs without CDI. Register the same jobs on every node, after each start.
     *
     * @param instance the object whose method is called, on many threads at once
     * @param method the name of a method that is not overloaded, and has at most one parameter
     * @param options its name, retention, retries and queue
     * @throws IllegalArgumentException if there is no such method, the name is taken, or a type cannot be encoded
     */
    void register(Object instance, String method, JobOptions options);

    /**
     * Like {@link #register(Object, String, JobOptions)}, but also sets how long the key of an ended job stays taken,
     * independently of the retention.
     *
     * @param instance the object whose method runs
     * @param method the name of the method
     * @param options its name, retention, retries and queue
     * @param keyWindow the minimum time for which the key of an ended job refuses duplicates: 1 second to 100 years
     * @throws IllegalArgumentException if the method cannot be a job, or the window is out of range
     */
    void register(Object instance, String method, JobOptions options, Duration keyWindow);

    /**
     * {@return a message for each job that is open or scheduled, and whose code this node lacks} That is the sign of a
     * renamed method. Each node also logs these messages after its start.
     */
    List<String> missing();
}
