package io.muster.node.env;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The pools of platform threads for Muster's own work, which all nodes of a process share. Each kind of work has its
 * own pool, so that work that waits cannot delay work that is urgent.
 */
public enum SystemThreads {
    /** Completions, notices and request handlers, which do not block. */
    CALLBACKS("muster-callback", 8),
    /** File operations of a node. */
    FILES("muster-files", 8),
    /** Tasks of the services, which may wait for calls. */
    TASKS("muster-task", 32),
    /** Steps of repeaters, which may wait for calls. */
    STEPS("muster-step", 64);

    /** Longer than the idle period of a driver, and short enough that no thread outlasts an application for long. */
    private static final long IDLE_NANOS = 1_500_000_000L;

    private static final ThreadLocal<@Nullable Boolean> OWN_WORK = new ThreadLocal<>();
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

    /** Returns whether the callbacks of a call that this thread makes now belong on {@link #CALLBACKS}. */
    public static boolean callerIsSystem(NodeEnvironment environment) {
        return OWN_WORK.get() != null && environment.hasSystemThreads();
    }

    /** Makes calls for which {@link #callerIsSystem} holds. */
    public static <T> T asSystem(Supplier<T> calls) {
        Boolean outer = OWN_WORK.get();
        OWN_WORK.set(true);
        try {
            return calls.get();
        } finally {
            OWN_WORK.set(outer);
        }
    }

    /** Completes a future of Muster's own work, or one of the application. */
    public static void answer(NodeEnvironment environment, boolean system, Runnable completion) {
        if (system) {
            CALLBACKS.run(AnswerRunner.THREAD, completion);
        } else {
            environment.answer(completion);
        }
    }

    static Thread newThread(String name, Runnable task) {
        Thread thread = Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .unstarted(() -> {
                    OWN_WORK.set(true);
                    task.run();
                });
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

    /** Only steps use the timer, so no virtual thread queues for its lock. */
    private static ScheduledThreadPoolExecutor timer() {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, task -> newThread("muster-timer", task));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_NANOS, TimeUnit.NANOSECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    /** Runs a signal after a delay, and returns the action that cancels it. The signal may come early or twice. */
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
