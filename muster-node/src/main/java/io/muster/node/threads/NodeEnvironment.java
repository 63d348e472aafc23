package io.muster.node.threads;

import io.muster.MusterConfig;
import io.muster.duty.Duty;
import io.muster.duty.DutyRunner;
import io.muster.duty.WakeSignal;
import io.muster.duty.Worker;
import io.muster.heap.HeapMeter;
import io.muster.heap.JvmHeap;
import io.muster.log.DirectoryLock;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.log.LogStore;
import io.muster.node.telemetry.StepObserver;
import io.muster.platform.EventLoops;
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
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A node's only access to sockets, files, clocks, randomness and threads.
 *
 * <p>The defaults are the production implementations. The simulator replaces them and runs the rest of the node
 * unchanged.
 */
public interface NodeEnvironment {
    /** The production environment. */
    NodeEnvironment REAL = new NodeEnvironment() {
        @Override
        public void answer(Runnable task) {
            AnswerRunner.PROCESS.submit(task);
        }

        @Override
        public boolean hasSystemThreads() {
            return true;
        }

        @Override
        public LongSupplier stopwatch() {
            return Stopwatch.start();
        }
    };

    /**
     * Opens the transport of a node, which the event loop then owns.
     *
     * @throws io.muster.transport.CannotListenException if the address cannot be bound
     */
    default Transport transport(TransportConfig config) {
        return NioTransport.open(config, this::nanoTime, random());
    }

    /** Returns the resolver for {@code muster.discovery.dns}, whose lookups may block. */
    default Resolver resolver() {
        return Resolver.SYSTEM;
    }

    /** Opens a data directory, and creates it if it is missing. */
    default LogDevice device(Path directory) {
        return new FileDevice(directory);
    }

    /**
     * Locks a data directory, creating it if necessary, and returns the action that unlocks it.
     *
     * @throws io.muster.log.LogFailedException if another node holds the lock
     */
    default Runnable lock(Path directory) {
        return DirectoryLock.take(directory)::close;
    }

    /** Returns the log that the node uses. Tests override this to wrap the newly opened log. */
    default LogStore log(LogStore log) {
        return log;
    }

    /** Returns monotonic time, like {@link System#nanoTime()}. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** Starts to time the current thread's work. The result gives the nanoseconds that an idle machine would need. */
    default LongSupplier stopwatch() {
        long began = nanoTime();
        return () -> nanoTime() - began;
    }

    /**
     * Returns the wall clock, which may jump. A leader uses this clock for the timestamps of log entries, subject to
     * the limit {@code muster.clock.max-skew}.
     */
    default InstantSource clock() {
        return InstantSource.system();
    }

    /** Returns the meter of the heap of a node with the given configuration. */
    default HeapMeter heap(MusterConfig config) {
        return new JvmHeap();
    }

    /** Returns a new thread-safe random generator. */
    default RandomGenerator random() {
        return new SecureRandom();
    }

    /** Runs a short task, which may block, on another thread with the given name. */
    default void run(String name, Runnable task) {
        ShortTasks.PROCESS.run(name, task);
    }

    /**
     * Returns whether internal tasks run on the platform thread pools of {@link SystemThreads} instead of through
     * {@link #run}.
     */
    default boolean hasSystemThreads() {
        return false;
    }

    /** Returns whether an idle event loop skips the ticks at which nothing is due. */
    default boolean skipsIdleTicks() {
        return true;
    }

    /** Returns whether one thread runs at a time, so that nothing changes while a thread waits in real time. */
    default boolean isSimulated() {
        return false;
    }

    /** Returns whether the initial voters need not ask each other, because a simulation creates them together. */
    default boolean startsNodesTogether() {
        return false;
    }

    /**
     * Runs a file operation on another thread. Unlike {@link #run}, it cannot be delayed by busy application threads.
     */
    default void runFileTask(String name, Runnable task) {
        if (hasSystemThreads()) {
            SystemThreads.FILES.run(name, task);
        } else {
            run(name, task);
        }
    }

    /**
     * Runs {@code task}, which completes a caller's future, on another thread. Several such tasks may share a thread.
     */
    default void answer(Runnable task) {
        run(AnswerRunner.THREAD, task);
    }

    /** Runs a task on another thread, on which it may make blocking calls to this node. */
    default void runBlocking(String name, Runnable task) {
        run(name, task);
    }

    /**
     * Lets the environment rethrow a throwable that was caught from user code. The default implementation does nothing.
     *
     * <p>The simulator simulates a crash by throwing a special throwable, which must end the thread. The simulator
     * therefore overrides this method to rethrow that throwable.
     */
    default void rethrowIfFatal(Throwable failure) {}

    /**
     * Starts a task on a new thread and returns that thread. An uncaught exception is passed to {@code onFailure}. This
     * implements {@link io.muster.Host#start}.
     */
    default Thread start(String name, Runnable task, Consumer<Throwable> onFailure) {
        return TaskThreads.builder()
                .name(name)
                .inheritInheritableThreadLocals(false)
                .uncaughtExceptionHandler((_, failure) -> onFailure.accept(failure))
                .start(task);
    }

    /** Sleeps for the given time, unless the thread is interrupted. */
    default void sleep(long nanos) throws InterruptedException {
        Thread.sleep(Duration.ofNanos(nanos));
    }

    /** Waits for a future, like {@link CompletableFuture#get(long, TimeUnit)}. */
    default <T extends @Nullable Object> T get(CompletableFuture<T> future, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (!future.isDone()) {
            EventLoops.warnIfCurrent();
        }
        return CoarseParking.PROCESS.get(future, nanos);
    }

    /**
     * Creates, but does not start, a worker that runs a recurring task ({@code duty}) in a loop. By default the worker
     * has its own thread.
     *
     * @param onFailure called once, before {@link Duty#close}, if an iteration throws
     */
    default Worker worker(Duty duty, WakeSignal wakeSignal, Consumer<Throwable> onFailure) {
        return new DutyRunner(duty, wakeSignal, onFailure);
    }

    /** Parks a caller's thread like {@link LockSupport#parkNanos(Object, long)}. May return early. */
    default void park(Object blocker, long nanos) {
        EventLoops.warnIfCurrent();
        CoarseParking.PROCESS.park(blocker, nanos);
    }

    /** Ends the wait of a thread in {@link #park}. */
    default void unpark(Thread waiter) {
        LockSupport.unpark(waiter);
    }

    /**
     * Blocks the current thread until the condition is signalled or the timeout expires, like {@link
     * Condition#awaitNanos}. The thread must hold {@code lock}, to which the condition belongs.
     *
     * @throws InterruptedException if the thread is interrupted
     */
    @SuppressWarnings("WaitNotInLoop") // the loop is the caller's
    default long await(Lock lock, Condition condition, long nanos) throws InterruptedException {
        return condition.awaitNanos(nanos);
    }

    /** Returns the replication limits to use. A simulation may replace the configured ones. */
    default ReplicationLimits limits(ReplicationLimits configured) {
        return configured;
    }

    /**
     * Returns the observer that a simulation uses to check invariants each time a Raft replica has processed an input,
     * or null if there is none.
     */
    default @Nullable StepObserver observer() {
        return null;
    }

    /**
     * Returns whether replicas exchange hashes to detect divergence. A simulation that compares the replicas itself
     * returns false.
     */
    default boolean comparesReplicas() {
        return true;
    }
}
