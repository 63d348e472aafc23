package io.muster.service.workflow;

import io.muster.service.internal.Names;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * How an activity is run. Start from {@link #DEFAULT}.
 *
 * @param retries the further attempts after a failed one
 * @param backoff how the delay grows
 * @param delay the delay before the first retry
 * @param timeout the time after which an attempt is interrupted and fails
 * @param sql whether its SQL commits together with its outcome
 * @param limits further bounds on the retries
 * @param queue the queue in which each attempt holds a slot, or the empty string
 * @param pure whether it has no effect, so that the workflow may continue before its result has committed
 */
public record ActivityOptions(
        int retries,
        Backoff backoff,
        Duration delay,
        Duration timeout,
        boolean sql,
        Limits limits,
        String queue,
        boolean pure) {
    /** No retries, an exponential back-off from 1 second, a timeout of 5 minutes, and no SQL. */
    public static final ActivityOptions DEFAULT =
            new ActivityOptions(0, Backoff.EXPONENTIAL, Duration.ofSeconds(1), Duration.ofMinutes(5), false);

    /**
     * Bounds on the retries of an activity, besides their number.
     *
     * @param maxDelay the delay at which an exponential back-off stops growing, unless the first one is longer
     * @param jitter the largest fraction, from 0 to 1, by which a delay is shortened at random
     * @param noRetryOn exceptions that end the retries, also as a subclass or as a cause
     * @param totalTimeout the limit of all attempts and delays together, or zero for none
     */
    public record Limits(
            Duration maxDelay, double jitter, List<Class<? extends Throwable>> noRetryOn, Duration totalTimeout) {
        /** Delays of up to 60 seconds without jitter, and no other limit. */
        public static final Limits DEFAULT = new Limits(Duration.ofSeconds(60), 0, List.of(), Duration.ZERO);

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if one is out of range
         */
        public Limits {
            noRetryOn = List.copyOf(noRetryOn);
            if (maxDelay.isNegative() || maxDelay.compareTo(Duration.ofDays(24)) > 0) {
                throw new IllegalArgumentException("maxDelay is " + maxDelay + ": use 0 to 24 days");
            }
            if (!(jitter >= 0 && jitter <= 1)) {
                throw new IllegalArgumentException("jitter is " + jitter + ": use 0 to 1");
            }
            if (totalTimeout.isNegative() || totalTimeout.compareTo(Duration.ofDays(3650)) > 0) {
                throw new IllegalArgumentException(
                        "totalTimeout is " + totalTimeout + ": use up to 10 years, or 0 for none");
            }
        }
    }

    /**
     * Creates options with the default {@link Limits}, and without a queue.
     *
     * @param retries the further attempts after a failed one
     * @param backoff how the delay grows
     * @param delay the delay before the first retry
     * @param timeout the time after which an attempt is interrupted and fails
     * @param sql whether its SQL commits together with its outcome
     */
    public ActivityOptions(int retries, Backoff backoff, Duration delay, Duration timeout, boolean sql) {
        this(retries, backoff, delay, timeout, sql, Limits.DEFAULT, "");
    }

    /**
     * Creates the options of an activity that is not pure.
     *
     * @param retries the further attempts after a failed one
     * @param backoff how the delay grows
     * @param delay the delay before the first retry
     * @param timeout the time after which an attempt is interrupted and fails
     * @param sql whether its SQL commits together with its outcome
     * @param limits further bounds on the retries
     * @param queue the queue in which each attempt holds a slot, or the empty string
     */
    public ActivityOptions(
            int retries, Backoff backoff, Duration delay, Duration timeout, boolean sql, Limits limits, String queue) {
        this(retries, backoff, delay, timeout, sql, limits, queue, false);
    }

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public ActivityOptions {
        Objects.requireNonNull(backoff, "backoff");
        Objects.requireNonNull(limits, "limits");
        if (!queue.isEmpty()) {
            Names.checkQueue(queue);
        }
        if (pure && sql) {
            throw new IllegalArgumentException("pure and sql are both set, but SQL is an effect: remove one of them");
        }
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
        return new ActivityOptions(value, backoff, delay, timeout, sql, limits, queue, pure);
    }

    /**
     * {@return a copy with another back-off}
     *
     * @param growth how the delay grows
     * @param first the delay before the first retry
     */
    public ActivityOptions withBackoff(Backoff growth, Duration first) {
        return new ActivityOptions(retries, growth, first, timeout, sql, limits, queue, pure);
    }

    /**
     * {@return a copy with another timeout}
     *
     * @param value the limit of one attempt
     */
    public ActivityOptions withTimeout(Duration value) {
        return new ActivityOptions(retries, backoff, delay, value, sql, limits, queue, pure);
    }

    /**
     * {@return a copy with or without SQL}
     *
     * @param value whether the activity uses {@link ActivityContext#connection}
     */
    public ActivityOptions withSql(boolean value) {
        return new ActivityOptions(retries, backoff, delay, timeout, value, limits, queue, pure);
    }

    /**
     * {@return a copy with another largest delay}
     *
     * @param value the delay at which an exponential back-off stops growing
     */
    public ActivityOptions withMaxDelay(Duration value) {
        return with(new Limits(value, limits.jitter(), limits.noRetryOn(), limits.totalTimeout()));
    }

    /**
     * {@return a copy whose delays vary, so that many executions do not retry at the same moment}
     *
     * @param value the largest fraction, from 0 to 1, by which a delay is shortened
     */
    public ActivityOptions withJitter(double value) {
        return with(new Limits(limits.maxDelay(), value, limits.noRetryOn(), limits.totalTimeout()));
    }

    /**
     * {@return a copy that also ends its retries at an exception}
     *
     * @param value the class of the exception, or of one of its causes
     */
    public ActivityOptions withNoRetryOn(Class<? extends Throwable> value) {
        List<Class<? extends Throwable>> more = new ArrayList<>(limits.noRetryOn());
        more.add(value);
        return with(new Limits(limits.maxDelay(), limits.jitter(), more, limits.totalTimeout()));
    }

    /**
     * {@return a copy with a limit over all attempts}
     *
     * @param value the time from the start of the first attempt after which the step fails, or zero for none
     */
    public ActivityOptions withTotalTimeout(Duration value) {
        return with(new Limits(limits.maxDelay(), limits.jitter(), limits.noRetryOn(), value));
    }

    /**
     * {@return a copy with another queue}
     *
     * @param value the queue in which each attempt holds a slot, or the empty string
     */
    public ActivityOptions withQueue(String value) {
        return new ActivityOptions(retries, backoff, delay, timeout, sql, limits, value, pure);
    }

    /**
     * {@return a copy with another {@code pure} flag} After a crash, several finished pure steps may run again.
     *
     * @param value whether the activity has no side effect, so that the workflow may continue before its result has
     *     committed
     */
    public ActivityOptions withPure(boolean value) {
        return new ActivityOptions(retries, backoff, delay, timeout, sql, limits, queue, value);
    }

    private ActivityOptions with(Limits value) {
        return new ActivityOptions(retries, backoff, delay, timeout, sql, value, queue, pure);
    }
}
