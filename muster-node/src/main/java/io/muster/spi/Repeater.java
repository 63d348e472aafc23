package io.muster.spi;

import io.muster.Host;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs a task repeatedly; each run is called a step, and steps never overlap. This interface is thread-safe. */
public interface Repeater {
    /**
     * Creates a repeater that runs all steps on one dedicated thread.
     *
     * @param host waits between the steps
     * @param threads starts that thread
     * @return a repeater that has not started
     */
    static Repeater on(Host host, Executor threads) {
        return new ThreadRepeater(host, threads);
    }

    /**
     * Starts running a step repeatedly. Call this method once.
     *
     * @param step returns the time until the next step, or empty after the last one; it must not throw
     */
    void start(Supplier<Optional<Duration>> step);

    /** Runs the next step now, or directly after the current one. This method does not block. */
    void wake();
}
