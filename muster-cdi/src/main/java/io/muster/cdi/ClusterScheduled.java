package io.muster.cdi;

import io.muster.service.schedule.Misfire;
import io.muster.service.schedule.NextRun;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a method of a bean on a schedule, on one node of the cluster. The method has no parameter or one
 * {@link io.muster.service.schedule.ScheduledRun}, and runs in a request context.
 *
 * <p>If the method is itself a write, each occurrence has an idempotency key, so a repeated run applies nothing.
 *
 * <p>A direct call of the method can overlap a scheduled run. Use
 * {@link io.muster.service.schedule.ClusterSchedules#trigger} instead.
 *
 * <p>Set exactly one of {@link #cron} and {@link #every}; the value {@code off} disables the schedule. The times, the
 * zone and {@link #skipIfOlderThan} may come from configuration, as {@code ${key}} or {@code ${key:default}}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface ClusterScheduled {
    /** {@return the name under which the progress is stored; {@code SimpleClassName.method} by default} */
    String name() default "";

    /** {@return a cron expression: {@code [second] minute hour day-of-month month day-of-week [year]}} */
    String cron() default "";

    /** {@return a fixed rate, such as {@code 5m}} */
    String every() default "";

    /**
     * {@return whether a fixed rate first runs at its first deployment, and not one period later} A restart adds no
     * run.
     */
    boolean runAtOnce() default false;

    /** {@return the zone of the cron expression, such as {@code Europe/Oslo}} */
    String zone() default "UTC";

    /** {@return what happens to occurrences that were missed} */
    Misfire misfire() default Misfire.LATEST;

    /** {@return the lateness beyond which an occurrence is skipped} */
    String skipIfOlderThan() default "1d";

    /** {@return the time from which the next occurrence is computed} */
    NextRun nextRun() default NextRun.FROM_SCHEDULE;

    /** {@return whether a run whose node failed is repeated, for at most three attempts, or recorded as lost} */
    boolean rerun() default true;
}
