package io.muster.cdi;

import io.muster.service.workflow.Backoff;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a method of a bean as a background job. The method has at most one parameter. Enqueue it through an injected
 * {@link io.muster.service.job.Jobs}; a direct call runs it at once, like any other method.
 *
 * <p>A job runs at least once, in a request context and with the bean's interceptors. No rules of determinism apply to
 * it. In the durations and the queue, {@code ${key:default}} is replaced.
 *
 * <p>The method may also be a write of a replicated bean. Each job then applies that write once, and takes no retries,
 * timeouts or SQL.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Job {
    /** {@return the stored name; by default {@code Class.method}} */
    String name() default "";

    /** {@return the queue in which each attempt holds a slot; by default there is none} */
    String queue() default "";

    /** {@return how long a job that has ended is kept; a full shard evicts successes earlier} */
    String retention() default "24h";

    /**
     * {@return the least time for which the key of a job that has ended refuses duplicates; by default the retention} A
     * full shard may evict the result earlier, but not the key.
     */
    String keyWindow() default "";

    /** {@return the further attempts after a failed one} */
    int retries() default 0;

    /**
     * {@return the name of the job that is enqueued, once, when this one ends as failed; by default there is none} That
     * job has the same type of argument. It gets the argument, and the cause from {@code ActivityContext.cause()}.
     */
    String onFailure() default "";

    /** {@return how the delay between attempts grows} */
    Backoff backoff() default Backoff.EXPONENTIAL;

    /** {@return the delay before the first retry} */
    String delay() default "1s";

    /** {@return the delay at which an exponential back-off stops growing} */
    String maxDelay() default "60s";

    /** {@return the largest fraction, from 0 to 1, by which each delay is shortened at random} */
    double jitter() default 0;

    /** {@return the exceptions that end the retries, also as a subclass or as a cause} */
    Class<? extends Throwable>[] noRetryOn() default {};

    /** {@return the limit of all attempts and delays together; by default there is none} */
    String totalTimeout() default "";

    /** {@return the time after which an attempt is interrupted and fails} */
    String timeout() default "5m";

    /**
     * {@return whether the SQL on {@code ActivityContext.connection()} commits exactly once, with the outcome} If the
     * data source takes part in JTA, so does all work in the step's JTA transaction.
     */
    boolean sql() default false;
}
