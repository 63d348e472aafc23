package io.muster.duty;

/**
 * A task that runs as repeated iterations of a loop, on a thread in production and on the scheduler in a simulation. It
 * never reads a clock; the time is passed in.
 */
public interface Duty {
    /** Returns the name of the thread that runs this task, such as {@code muster-loop}. */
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
     * Returns the nanoseconds since the running {@link #doWork} call last made progress. This tells a slow call from
     * one that hangs. The default is {@code Long.MAX_VALUE}, which makes the call's whole duration count as stalled.
     * Any thread may call this.
     */
    default long stalledNanos(long nowNanos) {
        return Long.MAX_VALUE;
    }

    /**
     * Closes the resources of this recurring task after its last run, even if that run failed. Called on the task's own
     * thread. Must not throw.
     */
    default void close() {}
}
