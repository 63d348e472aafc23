package io.muster.service.internal;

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
    public Duration after(int failures) {
        double growth = Math.pow(factor, Math.clamp(failures - 1L, 0, STEPS_MAX));
        double nanos = TimeUnit.NANOSECONDS.convert(first) * growth;
        return nanos >= TimeUnit.NANOSECONDS.convert(max) ? max : Duration.ofNanos((long) nanos);
    }
}
