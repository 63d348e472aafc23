package io.muster.duty;

/**
 * A task that runs as repeated iterations of a loop, on a thread in production and on the scheduler in a simulation. It
 * never reads a clock; the time is passed in.
 */
public interface Duty {
    /**
     * Name of its thread.
     *
     * @return such as {@code muster-loop}
     */
    String name();

    /**
     * Does what there is to do, and returns without waiting for more.
     *
     * @param nowNanos the time, as {@link System#nanoTime()} counts it
     * @return 0 if nothing is left that it knows of; anything else asks for the next turn at once
     */
    int doWork(long nowNanos);

    /**
     * Waits until there may be work again, and not at all if some has come meanwhile. Called after a turn that has left
     * nothing.
     *
     * @param nowNanos the time at the beginning of that turn
     */
    void idle(long nowNanos);

    /**
     * How long the turn in progress has got nowhere. For duties whose turns may take long: by their length alone nobody
     * can tell them from one that hangs.
     *
     * @param nowNanos the time; any thread may ask
     * @return nanoseconds; as long as the turn, if it never says
     */
    default long stalledNanos(long nowNanos) {
        return Long.MAX_VALUE;
    }

    /** The last call, on the duty's own thread, also after a failure. Must not throw. */
    default void close() {}
}
