package io.muster.testing.sim;

import io.muster.raft.InvariantViolation;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The tasks of one incarnation of a simulated node, and all waits on its clock.
 *
 * <p>A task waits by giving up its turn. The test's thread waits by running the scheduler.
 */
final class SimTasks {
    private final SimRun incarnation;
    private final SimNode node;
    private final Set<SimTask> tasks = new LinkedHashSet<>();
    // The idle threads, which short jobs reuse because starting a thread costs more than most jobs.
    private final ArrayDeque<SimTask> idle = new ArrayDeque<>();
    private final ArrayDeque<Runnable> jobs = new ArrayDeque<>();

    SimTasks(SimRun incarnation, SimNode node) {
        this.incarnation = incarnation;
        this.node = node;
    }

    /**
     * Runs {@code work} on a new thread that the simulator schedules. If the simulated process has already ended, the
     * returned thread never runs.
     */
    Thread start(String name, Runnable work, Consumer<Throwable> onFailure) {
        SimHost.onTask();
        SimTask task = new SimTask(incarnation, name, () -> {
            try {
                work.run();
            } catch (Throwable failure) {
                rethrowIfFatal(failure);
                onFailure.accept(failure);
            }
        });
        if (!node.isCurrent(incarnation)) {
            return new Thread(name);
        }
        task.start();
        tasks.add(task);
        task.wake();
        return task;
    }

    /** Runs a short job on a pooled simulator thread, where it may block in virtual time. */
    void run(String name, Runnable job) {
        jobs.addLast(job);
        SimTask free = idle.pollLast();
        if (free == null) {
            var _ = start(name, this::serve, failure -> node.scheduler().fail(new IllegalStateException(failure)));
        } else {
            free.wake();
        }
    }

    private void serve() {
        SimTask self = (SimTask) Thread.currentThread();
        while (true) {
            Runnable job = jobs.pollFirst();
            if (job == null) {
                idle.addLast(self);
                self.park();
                idle.removeLastOccurrence(self);
            } else {
                job.run();
            }
            Thread.interrupted();
        }
    }

    /**
     * Handles an exception thrown by a task of a simulated node. A {@link SimCrash} is rethrown. A failed assertion or
     * a violated invariant fails the simulation. For any other exception this method returns, and the calling code must
     * log the exception.
     */
    void rethrowIfFatal(Throwable failure) {
        if (failure instanceof SimCrash crash) {
            throw crash;
        }
        if (failure.getCause() instanceof SimCrash crash) {
            throw crash;
        }
        if (!node.isCurrent(incarnation)) {
            throw new SimCrash("a failure after the end of the process");
        }
        if (failure instanceof AssertionError || failure instanceof InvariantViolation) {
            String text = "task " + Thread.currentThread().getName() + " of " + node.name() + " failed: " + failure;
            node.scheduler().fail(new IllegalStateException(text, failure));
        }
        node.note(Thread.currentThread().getName() + " threw "
                + failure.getClass().getName());
        // The trace keeps no stack traces, so the report goes to the real log.
        SimLogging.printNext();
    }

    void ended(SimTask task) {
        tasks.remove(task);
    }

    /** Terminates all task threads of a simulated node, because the node's process has ended. */
    void kill() {
        List.copyOf(tasks).forEach(SimTask::kill);
    }

    void unpause() {
        tasks.forEach(SimTask::unpause);
    }

    /**
     * Blocks the calling thread for at most {@code nanos} on the node's simulated clock. This method may return early,
     * so the caller must check again what it is waiting for.
     */
    void park(long nanos) {
        long micros = node.clock().micros(nanos);
        SimTask task = SimTask.current();
        if (task == null) {
            node.scheduler().runNext(node.scheduler().now() + micros);
        } else {
            task.park(micros);
        }
        checkAlive();
    }

    private void checkAlive() {
        if (!node.isCurrent(incarnation)) {
            // The next incarnation has another clock, by which this wait would never end.
            throw new SimCrash("a wait that outlasted this incarnation");
        }
    }

    void sleep(long nanos) throws InterruptedException {
        long deadline = incarnation.nanoTime() + nanos;
        while (parkUntil(deadline)) {
            // Woken early.
        }
    }

    <T extends @Nullable Object> T get(CompletableFuture<T> future, long nanos)
            throws InterruptedException, ExecutionException, TimeoutException {
        if (SimHost.onTask() && !future.isDone()) {
            SimTask self = (SimTask) Thread.currentThread();
            var _ = future.whenComplete((_, _) -> self.wake());
        }
        long deadline = incarnation.nanoTime() + nanos;
        while (!future.isDone()) {
            if (!parkUntil(deadline)) {
                throw new TimeoutException();
            }
        }
        return future.get();
    }

    /**
     * Blocks until the caller is woken or the node's clock reaches {@code deadline}, in nanoseconds, and returns true.
     * The caller must then check its condition again. Returns false without blocking if the deadline has already
     * passed.
     */
    private boolean parkUntil(long deadline) throws InterruptedException {
        SimHost.onTask();
        checkAlive();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        long left = deadline - incarnation.nanoTime();
        if (left > 0) {
            park(left);
        }
        return left > 0;
    }
}
