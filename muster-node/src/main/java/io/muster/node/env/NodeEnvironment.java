package io.muster.node.env;

import io.muster.duty.Duty;
import io.muster.duty.DutyRunner;
import io.muster.duty.WakeSignal;
import io.muster.duty.Worker;
import io.muster.log.DirectoryLock;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.raft.ReplicationLimits;
import io.muster.transport.NioTransport;
import io.muster.transport.Resolver;
import io.muster.transport.Transport;
import io.muster.transport.TransportConfig;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node's only access to sockets, files, clocks, randomness and threads.
 *
 * <p>The defaults are the production implementations. The simulator replaces them and runs the rest of the node
 * unchanged.
 */
public interface NodeEnvironment {
    /** Sockets, files, clocks and threads as they are. */
    NodeEnvironment REAL = new NodeEnvironment() {
        @Override
        public void answer(Runnable task) {
            AnswerRunner.PROCESS.submit(task);
        }

        @Override
        public boolean hasSystemThreads() {
            return true;
        }
    };

    /**
     * Opens the connections of a node.
     *
     * @param config who it is and where it listens
     * @return belongs to the loop from then on
     * @throws io.muster.transport.CannotListenException if the address cannot be bound
     */
    default Transport transport(TransportConfig config) {
        return NioTransport.open(config, this::nanoTime, random());
    }

    /**
     * Looks up {@code muster.discovery.dns}.
     *
     * @return may block
     */
    default Resolver resolver() {
        return Resolver.SYSTEM;
    }

    /**
     * The files of a data directory.
     *
     * @param directory made if it is missing
     * @return its files
     */
    default LogDevice device(Path directory) {
        return new FileDevice(directory);
    }

    /**
     * Takes a data directory for one node alone.
     *
     * @param directory made if it is missing
     * @return lets go of it again
     * @throws io.muster.log.LogFailedException if another node has it
     */
    default Runnable lock(Path directory) {
        return DirectoryLock.take(directory)::close;
    }

    /**
     * Puts something between a node and its log.
     *
     * @param log just opened; the node has not written to it
     * @return what the node uses
     */
    default LogStore log(LogStore log) {
        return log;
    }

    /**
     * Monotonic time.
     *
     * @return as {@link System#nanoTime()}, any number, only differences mean something
     */
    default long nanoTime() {
        return System.nanoTime();
    }

    /**
     * Time of day, which may jump. It is stamped into entries, within the bound of the clock guard.
     *
     * @return the clock
     */
    default InstantSource clock() {
        return InstantSource.system();
    }

    /**
     * A source of randomness.
     *
     * @return a new one for each call, safe for any number of threads
     */
    default RandomGenerator random() {
        return new SecureRandom();
    }

    /**
     * Runs something short that may block, apart from the caller.
     *
     * @param name for a thread
     * @param task what to run
     */
    default void run(String name, Runnable task) {
        ShortTasks.PROCESS.run(name, task);
    }

    /** Returns whether Muster's own work runs on {@link SystemThreads}, and not through the other methods here. */
    default boolean hasSystemThreads() {
        return false;
    }

    /** Like {@link #run}, for a file operation of the node, which must not wait for the threads of user code. */
    default void runFileTask(String name, Runnable task) {
        if (hasSystemThreads()) {
            SystemThreads.FILES.run(name, task);
        } else {
            run(name, task);
        }
    }

    /** Like {@link #run}, for a task that completes a caller's future. Such tasks may share a thread. */
    default void answer(Runnable task) {
        run(AnswerRunner.THREAD, task);
    }

    /** Like {@link #run}, for a task that may wait for calls of the node. */
    default void runBlocking(String name, Runnable task) {
        run(name, task);
    }

    /** Rethrows a failure of user code that must end its thread. Only a simulated crash is one. */
    default void rethrowIfFatal(Throwable failure) {}

    /** Starts a thread for {@link io.muster.Host#start}; what the task throws goes to {@code onFailure}. */
    default Thread start(String name, Runnable task, Consumer<Throwable> onFailure) {
        return TaskThreads.builder()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .uncaughtExceptionHandler((thread, failure) -> onFailure.accept(failure))
                .start(task);
    }

    /** Waits for the whole time, unless the thread is interrupted. */
    default void sleep(long nanos) throws InterruptedException {
        Thread.sleep(Duration.ofNanos(nanos));
    }

    /** Waits for a future, like {@link CompletableFuture#get(long, TimeUnit)}. */
    default <T extends @Nullable Object> T get(CompletableFuture<T> future, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        return CoarseParking.PROCESS.get(future, nanos);
    }

    /**
     * Finds somebody who takes the turns of a duty; does not start it.
     *
     * @param duty what to do
     * @param bell wakes whoever does it
     * @param onFailure told once, before {@link Duty#close}, when a turn threw
     * @return starts and ends it
     */
    default Worker worker(Duty duty, WakeSignal bell, Consumer<Throwable> onFailure) {
        return new DutyRunner(duty, bell, onFailure);
    }

    /**
     * Lets the calling thread, which is no thread of a node, wait until it is unparked or the time is over. May return
     * early.
     *
     * @param blocker for those who look at stuck threads
     * @param nanos longest time to wait
     */
    default void park(Object blocker, long nanos) {
        CoarseParking.PROCESS.park(blocker, nanos);
    }

    /** Ends the wait of a thread in {@link #park}. */
    default void unpark(Thread waiter) {
        LockSupport.unpark(waiter);
    }

    /**
     * Lets the calling thread, which is no thread of a node and holds the lock of the condition, wait for a signal. May
     * return early.
     *
     * @param lock the lock of the condition, released during the wait
     * @param condition what it waits for
     * @param nanos longest time to wait
     * @return what is left of it, 0 or less if nothing is
     * @throws InterruptedException if the thread is interrupted
     */
    @SuppressWarnings("WaitNotInLoop") // the loop is the caller's
    default long await(Lock lock, Condition condition, long nanos) throws InterruptedException {
        return condition.awaitNanos(nanos);
    }

    /**
     * Bounds of the replicas.
     *
     * @param configured what follows from the configuration
     * @return what counts
     */
    default ReplicationLimits limits(ReplicationLimits configured) {
        return configured;
    }

    /**
     * Who looks at each step of the replicas.
     *
     * @return null for nobody
     */
    default @Nullable StepObserver observer() {
        return null;
    }

    /**
     * Whether replicas exchange hashes to detect divergence.
     *
     * @return false where an outside observer compares the replicas after every entry
     */
    default boolean comparesReplicas() {
        return true;
    }
}
