package io.muster.spi;

import io.muster.Host;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * Runs Muster's own work, such as leases, timers and relays, apart from the virtual threads of user code.
 *
 * <p>A virtual thread that computes keeps its carrier, so a few of them can delay all others without limit. A node
 * therefore runs these tasks on platform threads. They must not call user code. Applications use {@link Host#start}.
 * This interface is thread-safe.
 */
public interface SystemTasks {
    /**
     * Returns an implementation that starts every task with {@link Host#start}, so that the simulator controls its
     * threads.
     *
     * @param host starts the threads
     * @return a task runner that uses the threads of {@code host}
     */
    static SystemTasks on(Host host) {
        return new SystemTasks() {
            @Override
            public Thread start(String name, Runnable task) {
                return host.start(name, task);
            }

            @Override
            public Repeater repeater(String name) {
                return Repeater.on(host, task -> host.start(name, task));
            }
        };
    }

    /**
     * Starts a task on a thread of its own. The caller bounds the number of such tasks.
     *
     * @param name the thread name
     * @param task the code to run; an uncaught failure is logged
     * @return the started thread
     */
    Thread start(String name, Runnable task);

    /**
     * Runs a task on a bounded pool. The task may wait for calls of the node, but not for another task of the pool.
     *
     * @param name the thread name during the task
     * @param task the code to run; an uncaught failure is logged
     */
    default void execute(String name, Runnable task) {
        start(name, task);
    }

    /**
     * Creates a runner for a repeated task, which borrows a thread from a bounded pool for each run.
     *
     * @param name the name that the thread has while it runs the task
     * @return a repeater that has not started
     */
    Repeater repeater(String name);

    /**
     * Runs code that starts asynchronous calls or subscriptions, and makes their callbacks run on a platform thread
     * instead of a virtual one. The callbacks must not block. Tasks started through this interface always behave this
     * way.
     *
     * @param <T> the result type
     * @param calls runs on the calling thread
     * @return the result of {@code calls}
     */
    default <T> T withCallbacks(Supplier<T> calls) {
        return calls.get();
    }

    /**
     * Rethrows a caught failure if it must terminate the current thread, and otherwise returns. The only such failure
     * is the one with which the simulator crashes a node, so the default implementation does nothing. Code that catches
     * every {@code Throwable} calls this method first.
     *
     * @param failure the caught failure
     */
    default void rethrowIfFatal(Throwable failure) {}

    /**
     * Estimates the log time of Muster's services. It is ahead of the time of day after a wrong clock was corrected.
     *
     * @param timeOfDay the time of {@link Host#clock()}
     * @return that time, or a later one
     */
    default Instant logTime(Instant timeOfDay) {
        return timeOfDay;
    }
}
