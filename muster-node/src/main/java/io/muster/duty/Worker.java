package io.muster.duty;

import java.util.concurrent.CompletableFuture;

/**
 * The executor of one {@link Duty}: a dedicated thread in production ({@link DutyRunner}), or virtual-time events in a
 * simulation. Thread-safe.
 */
public interface Worker {
    /** Starts the iterations. Call this once. */
    void start();

    /** Requests the end after the current iteration. The duty itself may call this. */
    void stop();

    /**
     * Waits for the end; returns at once from within the duty, or if it was never started.
     *
     * @param nanos longest time to wait
     * @return whether it has ended
     */
    boolean join(long nanos);

    /** Returns a future that the worker completes when the duty is closed, also after a failure. */
    CompletableFuture<?> ended();

    /** Returns whether it has started and not ended. */
    boolean alive();

    /** Returns how long the current iteration has made no progress, or 0 while idle; see {@link Duty#stalledNanos}. */
    long busyNanos(long nowNanos);

    /** Returns how long ago the last iteration began. */
    long idleNanos(long nowNanos);
}
