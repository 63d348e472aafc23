package io.muster.node.threads;

import io.muster.codes.NodeCodes;
import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Queue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs short tasks on {@link TaskThreads}, and queues a task for a retry if its thread cannot be started.
 *
 * <p>A virtual thread needs a carrier, and the JVM ends idle carriers. Starting one therefore fails while the process
 * is at its thread limit. Thread-safe.
 */
public final class ShortTasks {
    /**
     * The task runner that all nodes in this JVM share. It is shared because the operating system limits the threads of
     * the whole process.
     */
    public static final ShortTasks PROCESS =
            new ShortTasks(TaskThreads.builder().factory());

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);
    private static final int WAITING_MAX = 1 << 16;

    private final ThreadFactory threads;
    private final Queue<Task> waiting = new LinkedBlockingQueue<>(WAITING_MAX);

    ShortTasks(ThreadFactory threads) {
        this.threads = threads;
        // Create a thread early: the first virtual thread initializes JDK classes that start threads, and a failure of
        // that initialization is permanent.
        Thread _ = threads.newThread(() -> {});
    }

    /**
     * A task that runs at most once. {@link Thread#start} may throw even though the thread later runs. The task is then
     * retried on a second thread, and {@code begun} keeps it from running twice.
     */
    private record Task(String name, Runnable work, AtomicBoolean begun) implements Runnable {
        @Override
        public void run() {
            if (begun.compareAndSet(false, true)) {
                work.run();
            }
        }
    }

    /**
     * Starts a task on a new thread, or queues it for {@link #retry} if that fails. If the queue is full, the caller
     * runs the task.
     */
    public void run(String name, Runnable work) {
        Task task = new Task(name, work, new AtomicBoolean());
        try {
            start(task);
        } catch (OutOfMemoryError e) {
            if (waiting.isEmpty()) {
                LOG.log(
                        Level.WARNING,
                        NodeCodes.RESOURCE_EXHAUSTED + " cannot start thread " + name + ", retrying: "
                                + e.getMessage());
            }
            if (!waiting.offer(task)) {
                task.run();
            }
        }
    }

    /**
     * Tries again to start a thread for each queued task, in order. Stops at the first thread that cannot be started.
     */
    public void retry() {
        for (Task task = waiting.peek(); task != null; task = waiting.peek()) {
            try {
                start(task);
            } catch (OutOfMemoryError stillShort) {
                return;
            }
            waiting.remove(task);
        }
    }

    private void start(Task task) {
        Thread thread = threads.newThread(task);
        thread.setName(task.name);
        thread.start();
    }
}
