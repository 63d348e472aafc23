package io.muster.service.queue;

import org.jspecify.annotations.Nullable;

/**
 * The limits of a queue, for the whole cluster. Start from {@link #NONE}.
 *
 * @param concurrency the most slots in use at a time, or 0 for no limit
 * @param rate the most starts in a period, or null for no limit
 * @param keyConcurrency like {@code concurrency}, for each queue key
 * @param keyRate like {@code rate}, for each queue key
 * @param capacity the most waiting work; beyond it, the queue refuses new jobs and workflows
 */
public record QueueLimits(
        int concurrency,
        @Nullable Rate rate,
        int keyConcurrency,
        @Nullable Rate keyRate,
        int capacity) {
    /** No limit but a capacity of 1,000,000. */
    public static final QueueLimits NONE = new QueueLimits(0, null, 0, null, 1_000_000);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if one is out of range
     */
    public QueueLimits {
        if (concurrency < 0 || keyConcurrency < 0) {
            throw new IllegalArgumentException(
                    "a concurrency of " + Math.min(concurrency, keyConcurrency) + ": use 1 or more, or 0 for no limit");
        }
        if (capacity < 1) {
            throw new IllegalArgumentException("a capacity of " + capacity + ": use 1 or more");
        }
    }

    /**
     * {@return a copy with another concurrency}
     *
     * @param value the most slots in use at a time, or 0 for no limit
     */
    public QueueLimits withConcurrency(int value) {
        return new QueueLimits(value, rate, keyConcurrency, keyRate, capacity);
    }

    /**
     * {@return a copy with another rate}
     *
     * @param value the most starts in a period, or null for no limit
     */
    public QueueLimits withRate(@Nullable Rate value) {
        return new QueueLimits(concurrency, value, keyConcurrency, keyRate, capacity);
    }

    /**
     * {@return a copy with another concurrency for each key}
     *
     * @param value the most slots that one key uses at a time, or 0 for no limit
     */
    public QueueLimits withKeyConcurrency(int value) {
        return new QueueLimits(concurrency, rate, value, keyRate, capacity);
    }

    /**
     * {@return a copy with another rate for each key}
     *
     * @param value the most starts of one key in a period, or null for no limit
     */
    public QueueLimits withKeyRate(@Nullable Rate value) {
        return new QueueLimits(concurrency, rate, keyConcurrency, value, capacity);
    }

    /**
     * {@return a copy with another capacity}
     *
     * @param value the most waiting work
     */
    public QueueLimits withCapacity(int value) {
        return new QueueLimits(concurrency, rate, keyConcurrency, keyRate, value);
    }
}
