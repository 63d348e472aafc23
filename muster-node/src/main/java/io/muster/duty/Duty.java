package io.muster.duty;

/**
 * A task that runs as repeated iterations of a loop, on a thread in production and on the scheduler in a simulation. It
 * never reads a clock; the time is passed in.
 */
public interface Duty {
    /** Returns the name of this duty's thread, such as {@code muster-loop}. */
    String name();

    /**
     * Runs one iteration of this task's loop. Does the work that is ready, and returns without waiting for more.
     *
     * @param nowNanos the time, as {@link System#nanoTime()} counts it
     * @return 0 if no further work is known; any other value makes the next iteration run at once
     */
    int doWork(long nowNanos);

    /**
     * Waits until there may be new work, or returns immediately if work has already arrived. Called after {@link
     * #doWork} has returned 0.
     *
     * @param nowNanos the time that was passed to that call of {@code doWork}
     */
    void idle(long nowNanos);

    /**
     * Returns the nanoseconds for which the current iteration has made no progress, which distinguishes a long
     * iteration from one that hangs. By default the whole iteration counts. Any thread may call this.
     */
    default long stalledNanos(long nowNanos) {
        return Long.MAX_VALUE;
    }

    /** Releases the duty's resources. Called last, on the duty's own thread, even after a failure. Must not throw. */
    default void close() {}
}
