package io.muster.duty;

import java.util.concurrent.CompletableFuture;

/**
 * The executor of one {@link Duty}: a dedicated thread in production ({@link DutyRunner}), or virtual-time events in a
 * simulation. Thread-safe.
 */
public interface Worker {
    /** Starts running this worker's task in a loop. Must be called only once. */
    void start();

    /**
     * Asks the worker to leave its loop once the current run of its task has finished. The task itself may call this.
     */
    void stop();

    /**
     * Waits up to the given time for the worker to stop, and returns whether it has. Returns true at once if called
     * from the worker's own task, or if the worker was never started.
     */
    boolean join(long nanos);

    /**
     * Returns a future that completes once this worker has stopped and has closed its task's resources, even if a
     * failure stopped it.
     */
    CompletableFuture<?> ended();

    /**
     * Returns the nanoseconds for which this worker's current loop iteration has run without making progress, or 0 if
     * the worker is idle. See {@link Duty#stalledNanos}.
     */
    long busyNanos(long nowNanos);

    /**
     * Returns the nanoseconds from the start of this worker's most recent loop iteration to {@code nowNanos}. The time
     * counts whether the worker has been busy or waiting since then.
     */
    long idleNanos(long nowNanos);
}
