package io.muster.spi;

import io.muster.Host;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs a task repeatedly; each run is called a step, and steps never overlap. This interface is thread-safe. */
public interface Repeater {
    /**
     * Creates a repeater that runs its task on one dedicated thread.
     *
     * @param host the host that is used to wait between runs of the task
     * @param threads starts that thread
     * @return a repeater that has not started
     */
    static Repeater on(Host host, Executor threads) {
        return new ThreadRepeater(host, threads);
    }

    /**
     * Starts running a task repeatedly. Call this method once.
     *
     * @param step the task, which returns the delay until its next run, or empty to stop; it must not throw
     */
    void start(Supplier<Optional<Duration>> step);

    /** Runs the repeated task now, or as soon as its current run ends. This method does not block. */
    void wake();
}
