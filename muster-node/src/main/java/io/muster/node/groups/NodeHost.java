package io.muster.node.groups;

import io.muster.Host;
import io.muster.internal.NodeInternals;
import io.muster.node.clock.GroupTimes;
import io.muster.node.telemetry.NodeLogger;
import io.muster.node.threads.ContainerContext;
import io.muster.node.threads.NodeEnvironment;
import io.muster.node.threads.PooledRepeater;
import io.muster.node.threads.SystemThreads;
import io.muster.spi.Repeater;
import io.muster.spi.SystemTasks;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link Host} on a node's environment. */
public final class NodeHost implements Host {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final NodeEnvironment environment;
    private final @Nullable ClassLoader classLoader;
    private final ContainerContext context;
    private final Runnable beforeWait;
    private final GroupTimes groupTimes;
    private final SystemTasks system = new OwnTasks();
    private final NodeInternals internals;

    /**
     * Creates the {@link Host} through which code on a node starts tasks, waits and reads the time.
     *
     * @param classLoader the context class loader of tasks
     * @param context the context of tasks that may run the application's code
     * @param beforeWait throws if the calling thread must not wait
     */
    public NodeHost(
            NodeEnvironment environment,
            @Nullable ClassLoader classLoader,
            ContainerContext context,
            Runnable beforeWait,
            GroupTimes groupTimes,
            NodeInternals internals) {
        this.context = context;
        this.environment = environment;
        this.classLoader = classLoader;
        this.beforeWait = beforeWait;
        this.groupTimes = groupTimes;
        this.internals = internals;
    }

    NodeEnvironment environment() {
        return environment;
    }

    public GroupTimes groupTimes() {
        return groupTimes;
    }

    @Override
    public long nanoTime() {
        return environment.nanoTime();
    }

    @Override
    public InstantSource clock() {
        return environment.clock();
    }

    @Override
    public Thread start(String name, Runnable task) {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(task, "task");
        return environment.start(name, withClassLoader(() -> context.run(task)), failure -> logFailure(name, failure));
    }

    private Runnable withClassLoader(Runnable task) {
        return () -> {
            Thread.currentThread().setContextClassLoader(classLoader);
            task.run();
        };
    }

    private static void logFailure(String name, Throwable failure) {
        LOG.log(Level.ERROR, () -> "task " + name + " failed", failure);
    }

    @Override
    public SystemTasks system() {
        return system;
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        beforeWait.run();
        environment.sleep(nanos(duration));
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        beforeWait.run();
        return environment.get(future, nanos(limit));
    }

    /**
     * Converts a duration to nanoseconds, capped at 146 years so that differences between deadlines do not overflow.
     */
    private static long nanos(Duration duration) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(duration), 0, Long.MAX_VALUE / 2);
    }

    /**
     * Runs Muster's internal tasks on the {@link SystemThreads} if the environment uses them, and otherwise like
     * application tasks.
     */
    private final class OwnTasks implements SystemTasks, NodeInternals.Carrier {
        @Override
        public NodeInternals internals() {
            return internals;
        }

        @Override
        public Thread start(String name, Runnable task) {
            if (!environment.hasSystemThreads()) {
                return NodeHost.this.start(name, task);
            }
            Thread thread = SystemThreads.newThread(name, withClassLoader(task));
            thread.setUncaughtExceptionHandler((_, failure) -> logFailure(name, failure));
            thread.start();
            return thread;
        }

        @Override
        public void execute(String name, Runnable task) {
            if (environment.hasSystemThreads()) {
                SystemThreads.TASKS.run(name, withClassLoader(task));
            } else {
                start(name, task);
            }
        }

        @Override
        public Repeater repeater(String name) {
            return environment.hasSystemThreads()
                    ? new PooledRepeater(step -> SystemThreads.STEPS.run(name, withClassLoader(step)))
                    : Repeater.on(NodeHost.this, task -> start(name, task));
        }

        @Override
        public <T> T withCallbacks(Supplier<T> calls) {
            return SystemThreads.asSystem(calls);
        }

        @Override
        public Instant logTime(Instant timeOfDay) {
            long millis = groupTimes.ofServices(timeOfDay.toEpochMilli());
            return millis > timeOfDay.toEpochMilli() ? Instant.ofEpochMilli(millis) : timeOfDay;
        }

        @Override
        public void rethrowIfFatal(Throwable failure) {
            environment.rethrowIfFatal(failure);
        }
    }
}
