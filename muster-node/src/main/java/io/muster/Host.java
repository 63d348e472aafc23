package io.muster;

import io.muster.spi.SystemTasks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The threads and clocks of a node. Code that starts threads, waits and tells time only through this interface runs
 * unchanged in the simulator, in virtual time. This interface is thread-safe.
 *
 * <p>In the simulator only one task runs at a time, until it waits in this interface or in a call of the node. A task
 * must therefore not block in any other way, and must not hold a lock while it waits.
 */
public interface Host {
    /** {@return the monotonic time of this node, as {@link System#nanoTime()}: only differences are meaningful} */
    long nanoTime();

    /** {@return this node's time of day, which may jump and may differ from that of other nodes} */
    InstantSource clock();

    /**
     * Starts a task on a new virtual thread, with the context class loader of the thread that started the node. An
     * uncaught failure is logged. Closing the node does not interrupt the task.
     *
     * @param name the thread name
     * @param task the code to run
     * @return the started thread, for {@link Thread#interrupt()}; to wait for its end, have the task complete a future
     */
    Thread start(String name, Runnable task);

    /** {@return the task runner for the background work of Muster's own services} Applications do not need it. */
    default SystemTasks system() {
        return SystemTasks.on(this);
    }

    /**
     * Waits for a time.
     *
     * @param duration the time to wait; zero or less only checks for an interrupt
     * @throws InterruptedException if the thread is interrupted before or during the wait
     * @throws ReentrantCallException if called from a command or a query
     */
    void sleep(Duration duration) throws InterruptedException;

    /**
     * Waits for a future.
     *
     * @param <T> the result type
     * @param future any future
     * @param limit the maximum time to wait
     * @return the result of the future
     * @throws InterruptedException if the thread is interrupted before the future completes
     * @throws ExecutionException if the future failed
     * @throws TimeoutException if the future is not complete within the limit; it is not cancelled
     * @throws ReentrantCallException if called from a command or a query
     */
    <T extends @Nullable Object> T await(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException;
}
