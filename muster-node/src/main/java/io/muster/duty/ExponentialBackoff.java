package io.muster.duty;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Delays between retries that start at {@code first} and grow by a factor up to {@code max}. */
public record ExponentialBackoff(Duration first, double factor, Duration max) {
    private static final int STEPS_MAX = 31;

    /** Returns a back-off that doubles each delay. */
    public static ExponentialBackoff doubling(Duration first, Duration max) {
        return new ExponentialBackoff(first, 2, max);
    }

    /** Returns the delay after a number of consecutive failures, which is {@code first} after one. */
    public Duration after(long failures) {
        return times(first, Math.pow(factor, Math.clamp(failures - 1, 0, STEPS_MAX)));
    }

    /** Returns the delay that follows another, which is at least {@code first}. */
    public Duration next(Duration previous) {
        Duration next = times(previous, factor);
        return next.compareTo(first) < 0 ? first : next;
    }

    private Duration times(Duration delay, double growth) {
        double nanos = TimeUnit.NANOSECONDS.convert(delay) * growth;
        return nanos >= TimeUnit.NANOSECONDS.convert(max) ? max : Duration.ofNanos((long) nanos);
    }
}
