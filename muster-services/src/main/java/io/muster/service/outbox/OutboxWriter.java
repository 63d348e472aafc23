package io.muster.service.outbox;

import io.muster.service.entity.EntityRef;
import io.muster.service.job.JobMethod;
import io.muster.service.job.JobType;
import io.muster.service.topic.DurableTopic;
import io.muster.service.workflow.StartOptions;
import io.muster.service.workflow.WorkflowCode;
import io.muster.service.workflow.WorkflowExecution;
import org.jspecify.annotations.Nullable;

/**
 * Writes calls into a database transaction. Each takes effect once after the commit, in the order of writing, and never
 * after a rollback. No method needs a quorum. Calls of successive transactions for one execution, entity or topic take
 * effect in the order of these transactions, unless one of them has a dead letter.
 *
 * <p>Each method checks and encodes its values before it writes. It throws {@link io.muster.ServiceException} with
 * {@code MISUSE} without a transaction, and with {@code UNAVAILABLE} if the database fails. Roll back in that case.
 */
public interface OutboxWriter {
    /**
     * Starts a workflow after the commit, unless an execution with this key and an equal input exists.
     *
     * @param <I> the input type
     * @param type the workflow's class
     * @param key the identity of the execution, 1 to 255 characters
     * @param input the input, at most 256 KiB when encoded
     */
    default <I extends @Nullable Object> void start(Class<? extends WorkflowCode<I, ?>> type, String key, I input) {
        start(type, key, input, StartOptions.DEFAULT);
    }

    /**
     * Like {@link #start(Class, String, Object)}, with options.
     *
     * @param <I> the input type
     * @param type the workflow's class
     * @param key the key
     * @param input the input
     * @param options the options; a delay begins when the row is relayed
     */
    <I extends @Nullable Object> void start(
            Class<? extends WorkflowCode<I, ?>> type, String key, I input, StartOptions options);

    /**
     * Enqueues a job under a new key after the commit.
     *
     * @param <B> the class that has the method
     * @param <A> the type of its argument
     * @param method such as {@code Mailer::send}
     * @param argument the argument
     * @return the key that the job will have
     */
    <B, A extends @Nullable Object> String enqueue(JobMethod<B, A> method, A argument);

    /**
     * Enqueues a job after the commit, unless one with this key and an equal argument exists.
     *
     * @param <A> the type of the argument
     * @param job what {@link io.muster.service.job.Jobs#of} has returned
     * @param key the identity of the job, or null for a new one
     * @param argument the argument
     * @param options the options; a delay begins when the row is relayed
     * @return the key that the job will have
     */
    <A extends @Nullable Object> String enqueue(JobType<A> job, @Nullable String key, A argument, StartOptions options);

    /**
     * Sends a signal after the commit.
     *
     * @param execution what {@code Workflows.handle} or {@code Workflows.execution} has returned
     * @param name the name of the signal
     * @param value its value
     */
    void signal(WorkflowExecution execution, String name, Object value);

    /**
     * Sends a persisted call to an entity after the commit.
     *
     * @param <T> the entity's interface
     * @param entity the entity, with an optional key, delay or time
     * @param tell calls exactly one method, which has {@code persisted = true}
     */
    <T> void tell(EntityRef<T> entity, EntityRef.Tell<T> tell);

    /**
     * Appends a message to a durable topic after the commit.
     *
     * @param <T> the type of the messages
     * @param topic the topic
     * @param message at most 256 KiB when encoded
     */
    <T> void publish(DurableTopic<T> topic, T message);
}
