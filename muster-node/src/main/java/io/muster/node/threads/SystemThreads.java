package io.muster.node.threads;

import io.muster.scope.ThreadScope;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The pools of platform threads for Muster's own work, which all nodes of a process share. Each kind of work has its
 * own pool, so that work that waits cannot delay work that is urgent.
 */
public enum SystemThreads {
    /** The pool that completes futures, notifies subscribers and runs request handlers. These tasks must not block. */
    CALLBACKS("muster-callback", 8),
    /** The pool for file operations. */
    FILES("muster-files", 8),
    /** The pool for tasks of the built-in services, which may block. */
    TASKS("muster-task", 32),
    /** The thread pool that executes each run of a periodic task. These tasks may block. */
    STEPS("muster-step", 64);

    /**
     * How long a pool thread may be idle before it exits. The time is longer than the polling interval of the built-in
     * services, so threads are reused between polls. It is also short enough that the threads exit soon after the
     * application stops.
     */
    private static final long IDLE_NANOS = 1_500_000_000L;

    private static final ThreadScope<Boolean> OWN_WORK = new ThreadScope<>();
    private static final ScheduledThreadPoolExecutor TIMER = timer();

    @SuppressWarnings("ImmutableEnumChecker") // one pool for the process
    private final PlatformPool pool;

    SystemThreads(String name, int threadsMax) {
        this.pool = new PlatformPool(threadsMax, IDLE_NANOS, worker -> startWorker(name, worker));
    }

    /** Runs a task on this pool. */
    public void run(String name, Runnable task) {
        pool.run(name, task);
    }

    /**
     * Returns whether the current thread is running Muster's internal code rather than application code. If so, the
     * futures of the thread's asynchronous calls are completed on the {@link #CALLBACKS} pool.
     */
    public static boolean callerIsSystem(NodeEnvironment environment) {
        return OWN_WORK.current() != null && environment.hasSystemThreads();
    }

    /**
     * Runs {@code calls} with the current thread marked as running Muster's internal code. The futures of asynchronous
     * calls made meanwhile are completed on the {@link #CALLBACKS} pool instead of on application threads.
     */
    public static <T> T asSystem(Supplier<T> calls) {
        return OWN_WORK.where(true).call(calls::get);
    }

    /**
     * Runs a task that completes a caller's future on another thread. If {@code system} is true, the caller is Muster
     * itself and the task runs on the {@link #CALLBACKS} pool. Otherwise the task runs on a thread for application
     * code.
     */
    public static void answer(NodeEnvironment environment, boolean system, Runnable completion) {
        if (system) {
            CALLBACKS.run(AnswerRunner.THREAD, completion);
        } else {
            environment.answer(completion);
        }
    }

    public static Thread newThread(String name, Runnable task) {
        Thread thread = Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(() -> OWN_WORK.where(true).run(task));
        thread.setContextClassLoader(SystemThreads.class.getClassLoader());
        return thread;
    }

    private static void startWorker(String name, Runnable worker) {
        try {
            newThread(name, worker).start();
        } catch (OutOfMemoryError atThreadLimit) {
            ShortTasks.PROCESS.run(name, worker);
        }
    }

    /**
     * Creates the single-threaded executor that wakes periodic tasks when their next run is due.
     *
     * <p>The executor has an internal lock. A virtual thread that waits for this lock and gets no CPU time would hold
     * up all threads queued behind it. That cannot happen here, because only the platform threads of the {@link #STEPS}
     * pool use the executor.
     */
    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> newThread("muster-timer", task));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_NANOS, TimeUnit.NANOSECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    /** Runs a callback after a delay, and returns the action that cancels it. The callback may run early or twice. */
    static Runnable schedule(Runnable signal, Duration delay) {
        long nanos = TimeUnit.NANOSECONDS.convert(delay);
        try {
            Future<?> scheduled = TIMER.schedule(signal, nanos, TimeUnit.NANOSECONDS);
            return () -> scheduled.cancel(false);
        } catch (OutOfMemoryError atThreadLimit) {
            ShortTasks.PROCESS.run("muster-timer", () -> {
                LockSupport.parkNanos(Math.min(nanos, IDLE_NANOS));
                signal.run();
            });
            return () -> {};
        }
    }
}
