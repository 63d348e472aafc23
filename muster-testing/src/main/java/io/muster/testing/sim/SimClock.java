package io.muster.testing.sim;

import java.time.Instant;
import java.time.InstantSource;

/**
 * The two clocks of one node: a monotonic clock with an arbitrary origin and a small drift, and a wall clock that may
 * be arbitrarily wrong and may jump.
 */
public final class SimClock implements InstantSource {
    private static final long NANOS = 1_000;

    private final SimScheduler scheduler;
    private long base;
    private long since;
    private int ratePermille = 1_000;
    private long wallOffsetMillis;

    SimClock(SimScheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Gives the monotonic clock an arbitrary new origin, as a reboot does. */
    void restart(long anyNanos) {
        base = anyNanos;
        since = scheduler.now();
    }

    /**
     * Makes the monotonic clock run faster or slower than real time from now on.
     *
     * @param permille the clock rate, where 1000 is the true rate
     */
    public void rate(int permille) {
        base = nanoTime();
        since = scheduler.now();
        ratePermille = permille;
    }

    /** Sets the offset of the wall clock from the true time. Correctness must not depend on this clock. */
    public void wall(long millis) {
        wallOffsetMillis = millis;
    }

    long nanoTime() {
        // Microseconds times permille gives nanoseconds.
        return base + (scheduler.now() - since) * ratePermille;
    }

    /** Converts nanoseconds of this node's drifting clock to simulated microseconds, rounding up. */
    long micros(long nanos) {
        long bounded = Math.min(nanos, Long.MAX_VALUE / 2_000);
        long exact = ratePermille == 1_000 ? bounded : bounded * 1_000 / ratePermille;
        return Math.max(1, (exact + NANOS - 1) / NANOS);
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli(millis());
    }

    @Override
    public long millis() {
        return scheduler.millis() + wallOffsetMillis;
    }
}
