package io.muster.duty;

import java.util.concurrent.CompletableFuture;

/**
 * The executor of one {@link Duty}: a dedicated thread in production ({@link DutyRunner}), or virtual-time events in a
 * simulation. Thread-safe.
 */
public interface Worker {
    /** Takes the first turn soon. Once. */
    void start();

    /** Asks for the end after the present turn. May be called from within the duty. */
    void stop();

    /**
     * Waits for the end; returns at once from within the duty, or if it was never started.
     *
     * @param nanos longest time to wait
     * @return whether it has ended
     */
    boolean join(long nanos);

    /**
     * Its end, for whoever cannot wait for it.
     *
     * @return completed by the worker itself when the duty is closed, also after a failure
     */
    CompletableFuture<?> ended();

    /**
     * Whether it takes turns.
     *
     * @return false before the start and after the end
     */
    boolean alive();

    /**
     * How long the turn in progress has been running without getting anywhere, see {@link Duty#stalledNanos}.
     *
     * @param nowNanos the time
     * @return nanoseconds, 0 while the duty waits for work
     */
    long busyNanos(long nowNanos);

    /**
     * How long ago the last turn began.
     *
     * @param nowNanos the time
     * @return nanoseconds
     */
    long idleNanos(long nowNanos);
}
