package io.muster.service.workflow;

import java.time.Duration;
import java.util.Objects;

/**
 * How an activity is run. Start from {@link #DEFAULT}.
 *
 * @param retries the further attempts after a failed one
 * @param backoff how the delay grows
 * @param delay the delay before the first retry
 * @param timeout the time after which an attempt is interrupted and fails
 * @param sql whether its SQL commits together with its outcome
 */
public record ActivityOptions(int retries, Backoff backoff, Duration delay, Duration timeout, boolean sql) {
    /** No retries, an exponential back-off from 1 second, a timeout of 5 minutes, and no SQL. */
    public static final ActivityOptions DEFAULT =
            new ActivityOptions(0, Backoff.EXPONENTIAL, Duration.ofSeconds(1), Duration.ofMinutes(5), false);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public ActivityOptions {
        Objects.requireNonNull(backoff, "backoff");
        Duration longest = Duration.ofDays(24);
        if (retries < 0) {
            throw new IllegalArgumentException("retries is " + retries + ": use 0 or more");
        }
        if (delay.isNegative() || delay.compareTo(longest) > 0) {
            throw new IllegalArgumentException("delay is " + delay + ": use 0 to 24 days");
        }
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(longest) > 0) {
            throw new IllegalArgumentException("timeout is " + timeout + ": use 1 ms to 24 days");
        }
    }

    /**
     * {@return a copy with retries}
     *
     * @param value the further attempts after a failed one
     */
    public ActivityOptions withRetries(int value) {
        return new ActivityOptions(value, backoff, delay, timeout, sql);
    }

    /**
     * {@return a copy with another back-off}
     *
     * @param growth how the delay grows
     * @param first the delay before the first retry
     */
    public ActivityOptions withBackoff(Backoff growth, Duration first) {
        return new ActivityOptions(retries, growth, first, timeout, sql);
    }

    /**
     * {@return a copy with another timeout}
     *
     * @param value the limit of one attempt
     */
    public ActivityOptions withTimeout(Duration value) {
        return new ActivityOptions(retries, backoff, delay, value, sql);
    }

    /**
     * {@return a copy with or without SQL}
     *
     * @param value whether the activity uses {@link ActivityContext#connection}
     */
    public ActivityOptions withSql(boolean value) {
        return new ActivityOptions(retries, backoff, delay, timeout, value);
    }
}
