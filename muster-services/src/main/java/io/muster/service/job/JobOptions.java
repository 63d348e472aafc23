package io.muster.service.job;

import io.muster.service.workflow.ActivityOptions;
import java.time.Duration;

/**
 * How a job is declared, in programs without CDI. Start from {@link #DEFAULT}.
 *
 * @param name its stored name, or the empty string for {@code Class.method}
 * @param retention how long a job that has ended is kept, and its key taken
 * @param attempts its retries, timeout, queue and SQL
 * @param onFailure the name of the job that its last failure enqueues, or the empty string
 */
public record JobOptions(String name, Duration retention, ActivityOptions attempts, String onFailure) {
    /** The default name, a retention of 24 hours, and {@link ActivityOptions#DEFAULT}. */
    public static final JobOptions DEFAULT = new JobOptions("", Duration.ofHours(24), ActivityOptions.DEFAULT);

    /**
     * Creates the options of a job whose failure enqueues no other.
     *
     * @param name its stored name, or the empty string for {@code Class.method}
     * @param retention how long a job that has ended is kept, and its key taken
     * @param attempts its retries, timeout, queue and SQL
     */
    public JobOptions(String name, Duration retention, ActivityOptions attempts) {
        this(name, retention, attempts, "");
    }

    /**
     * {@return a copy with another name}
     *
     * @param value 1 to 96 letters, digits and {@code . _ - : $}
     */
    public JobOptions withName(String value) {
        return new JobOptions(value, retention, attempts, onFailure);
    }

    /**
     * {@return a copy with another retention}
     *
     * @param value 1 second to 100 years
     */
    public JobOptions withRetention(Duration value) {
        return new JobOptions(name, value, attempts, onFailure);
    }

    /**
     * {@return a copy that runs its attempts in another way}
     *
     * @param value the retries, timeout, queue and SQL
     */
    public JobOptions withAttempts(ActivityOptions value) {
        return new JobOptions(name, retention, value, onFailure);
    }

    /**
     * {@return a copy whose last failure enqueues another job} That job gets the same argument, and the cause from
     * {@link io.muster.service.workflow.ActivityContext#cause}.
     *
     * @param job the name of a job that is already registered, and has the same type of argument
     */
    public JobOptions withOnFailure(String job) {
        return new JobOptions(name, retention, attempts, job);
    }
}
