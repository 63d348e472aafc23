package io.muster.read;

import io.muster.Consistency;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The consistency level and timeout of a read. Instances are immutable. */
public final class ReadOptions {
    private final Consistency level;
    private final Duration timeout;
    private final @Nullable Duration maxStaleness;

    private ReadOptions(Consistency level, Duration timeout, @Nullable Duration maxStaleness) {
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("timeout " + timeout + " of a read: it must not be negative");
        }
        this.level = level;
        this.timeout = timeout;
        this.maxStaleness = maxStaleness;
    }

    /**
     * {@return options for a read at any level except {@link Consistency#BOUNDED}}
     *
     * @param level the consistency level
     * @param timeout the maximum time to wait for that level
     * @throws IllegalArgumentException if the level is {@code BOUNDED}; use {@link #bounded} instead
     */
    public static ReadOptions of(Consistency level, Duration timeout) {
        if (level == Consistency.BOUNDED) {
            throw new IllegalArgumentException(
                    "BOUNDED needs a staleness bound: use ReadOptions.bounded(maxStaleness, timeout)");
        }
        return new ReadOptions(level, timeout, null);
    }

    /**
     * {@return options for a read at level {@link Consistency#BOUNDED}}
     *
     * @param maxStaleness the maximum age of the state when the result is ready; positive
     * @param timeout the maximum time to wait for such a state
     */
    public static ReadOptions bounded(Duration maxStaleness, Duration timeout) {
        if (maxStaleness.isZero() || maxStaleness.isNegative()) {
            throw new IllegalArgumentException(
                    "maxStaleness " + maxStaleness + ": use a positive duration, or read at level LINEARIZABLE");
        }
        return new ReadOptions(Consistency.BOUNDED, timeout, maxStaleness);
    }

    /** {@return the consistency level} */
    public Consistency level() {
        return level;
    }

    /** {@return the maximum time to wait, which is not negative} */
    public Duration timeout() {
        return timeout;
    }

    /** {@return the maximum age of the state, or empty unless the level is {@link Consistency#BOUNDED}} */
    public Optional<Duration> maxStaleness() {
        return Optional.ofNullable(maxStaleness);
    }

    @Override
    public String toString() {
        return level + (maxStaleness == null ? "" : " " + maxStaleness) + " within " + timeout;
    }
}
