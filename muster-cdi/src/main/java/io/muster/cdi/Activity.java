package io.muster.cdi;

import io.muster.service.workflow.Backoff;
import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.InterceptorBinding;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a method of a bean as an activity. When workflow code calls it, it runs on another thread and its outcome is
 * recorded, so that a replay does not run it again. Any other caller calls it directly.
 *
 * <p>An activity runs at least once. In the durations, {@code ${key:default}} is replaced.
 */
@Documented
@InterceptorBinding
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface Activity {
    /** {@return the stored name; by default {@code Class.method}} */
    @Nonbinding
    String name() default "";

    /** {@return the further attempts after a failed one} */
    @Nonbinding
    int retries() default 0;

    /** {@return how the delay between attempts grows} */
    @Nonbinding
    Backoff backoff() default Backoff.EXPONENTIAL;

    /** {@return the delay before the first retry} */
    @Nonbinding
    String delay() default "1s";

    /** {@return the delay at which an exponential back-off stops growing} */
    @Nonbinding
    String maxDelay() default "60s";

    /** {@return the largest fraction, from 0 to 1, by which each delay is shortened at random} */
    @Nonbinding
    double jitter() default 0;

    /** {@return the exceptions that end the retries, also as a subclass or as a cause} */
    @Nonbinding
    Class<? extends Throwable>[] noRetryOn() default {};

    /** {@return the limit of all attempts and delays together; by default there is none} */
    @Nonbinding
    String totalTimeout() default "";

    /** {@return the time after which an attempt is interrupted and fails} */
    @Nonbinding
    String timeout() default "5m";

    /**
     * {@return whether the SQL on {@code ActivityContext.connection()} commits exactly once, with the outcome} If the
     * data source takes part in JTA, so does all work in the step's JTA transaction.
     */
    @Nonbinding
    boolean sql() default false;

    /** {@return the queue in which each attempt holds a slot; by default there is none} */
    @Nonbinding
    String queue() default "";

    /**
     * {@return whether the method has no effect, so that the workflow may continue before its result has committed}
     * After a crash, several finished pure steps may run again.
     */
    @Nonbinding
    boolean pure() default false;
}
