package io.muster.node.threads;

import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Deque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A bounded pool that grows while tasks wait and shrinks to nothing when idle. Thread-safe.
 *
 * <p>The pools of the JDK use locks, and a starved virtual thread in the queue of a lock stops all threads behind it.
 * This pool has no lock. It wakes one thread at a time, so a burst of short tasks needs few threads.
 */
final class PlatformPool {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final int threadsMax;
    private final long idleNanos;
    private final Executor starter;
    // The queued tasks. The queue needs no bound, because each producer limits the number of its own tasks.
    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();
    private final Deque<Thread> idle = new ConcurrentLinkedDeque<>();
    private final AtomicInteger threads = new AtomicInteger();
    // Whether a thread has been woken or started and has not polled the queue yet.
    private final AtomicBoolean waking = new AtomicBoolean();

    private record Task(String name, Runnable work) {}

    PlatformPool(int threadsMax, long idleNanos, Executor starter) {
        this.threadsMax = threadsMax;
        this.idleNanos = idleNanos;
        this.starter = starter;
    }

    void run(String name, Runnable work) {
        tasks.add(new Task(name, work));
        wakeOne();
    }

    private void wakeOne() {
        while (!tasks.isEmpty() && hasCapacity() && waking.compareAndSet(false, true)) {
            Thread parked = idle.pollFirst();
            if (parked != null) {
                LockSupport.unpark(parked);
                return;
            }
            if (threads.get() < threadsMax) {
                threads.incrementAndGet();
                starter.execute(this::serve);
                return;
            }
            waking.set(false);
        }
    }

    private boolean hasCapacity() {
        return !idle.isEmpty() || threads.get() < threadsMax;
    }

    private void serve() {
        Thread self = Thread.currentThread();
        String idleName = self.getName();
        try {
            do {
                waking.set(false);
                for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
                    wakeOne();
                    self.setName(task.name);
                    runLogged(task);
                    Thread.interrupted();
                    self.setContextClassLoader(PlatformPool.class.getClassLoader());
                }
                self.setName(idleName);
            } while (awaitWake(self));
        } finally {
            threads.decrementAndGet();
            wakeOne();
        }
    }

    private static void runLogged(Task task) {
        try {
            task.work.run();
        } catch (Throwable e) {
            LOG.log(Level.ERROR, () -> "task " + task.name + " failed", e);
        }
    }

    /** Parks an idle thread until it is woken for a task. Returns false if the idle timeout expires first. */
    private boolean awaitWake(Thread self) {
        idle.addFirst(self);
        wakeOne();
        long deadline = System.nanoTime() + idleNanos;
        for (long left = idleNanos; left > 0 && idle.contains(self); left = deadline - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
        return !idle.remove(self);
    }
}
