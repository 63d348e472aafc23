package io.muster.service.management.internal;

import java.util.function.LongSupplier;

/** A token bucket that refills at {@code perMinute} tokens a minute, and holds at most that many. Thread-safe. */
final class RateLimit {
    private final LongSupplier nanoTime;
    private final long perMinute;
    private double tokens;
    private long filled;

    RateLimit(LongSupplier nanoTime, long perMinute) {
        this.nanoTime = nanoTime;
        this.perMinute = perMinute;
        this.tokens = (double) perMinute;
        this.filled = nanoTime.getAsLong();
    }

    synchronized boolean tryAcquire() {
        long now = nanoTime.getAsLong();
        tokens = Math.min((double) perMinute, tokens + (now - filled) / 60e9 * perMinute);
        filled = now;
        boolean granted = tokens >= 1;
        tokens -= granted ? 1 : 0;
        return granted;
    }
}
