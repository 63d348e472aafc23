package io.muster.node.env;

import io.muster.Host;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Implements {@link Host} on a node's environment. */
public final class NodeHost implements Host {
    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    private final NodeEnvironment environment;
    private final @Nullable ClassLoader classLoader;
    private final Runnable beforeWait;

    /**
     * Creates the host of a node.
     *
     * @param classLoader the context class loader of tasks
     * @param beforeWait throws if the calling thread must not wait
     */
    public NodeHost(NodeEnvironment environment, @Nullable ClassLoader classLoader, Runnable beforeWait) {
        this.environment = environment;
        this.classLoader = classLoader;
        this.beforeWait = beforeWait;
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
        return environment.start(
                name,
                () -> {
                    Thread.currentThread().setContextClassLoader(classLoader);
                    task.run();
                },
                failure -> LOG.log(Level.ERROR, () -> "task " + name + " failed", failure));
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

    /** Saturates at 146 years, so that differences between deadlines do not overflow. */
    private static long nanos(Duration duration) {
        return Math.clamp(TimeUnit.NANOSECONDS.convert(duration), 0, Long.MAX_VALUE / 2);
    }
}
