package io.muster.node.threads;

import io.muster.node.telemetry.NodeLogger;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.Executor;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import org.jspecify.annotations.Nullable;

/**
 * The context that an application server gives to the threads of an application, such as the names in {@code
 * java:comp}. A server needs it to inject a {@code @Resource} into a bean that one of Muster's threads is the first to
 * use. The context comes from Jakarta Concurrency, whose API may be absent. Thread-safe.
 *
 * <p>Apply it outside of any transaction: a server rolls back a transaction that is still open when the context ends.
 */
public final class ContainerContext {
    /** The empty context, used outside an application server. */
    public static final ContainerContext NONE = new ContainerContext(null);

    private static final Logger LOG = System.getLogger(NodeLogger.NAME);

    /**
     * The Jakarta Concurrency properties that tell the application server not to start a transaction for a task. Open
     * Liberty would otherwise start a local transaction, which holds even closed connections until the task ends.
     */
    private static final Map<String, String> PROPERTIES =
            Map.of("jakarta.enterprise.concurrent.TRANSACTION", "USE_TRANSACTION_OF_EXECUTION_THREAD");

    private final @Nullable Executor contextual;

    /**
     * Wraps an executor that runs each task on the calling thread with the application server's context applied. Null
     * stands for no context.
     */
    ContainerContext(@Nullable Executor contextual) {
        this.contextual = contextual;
    }

    /**
     * Returns the application server's context of the calling thread, such as its {@code java:comp} names, so that
     * other threads can run in it. Returns {@link #NONE} outside an application server.
     */
    @SuppressWarnings("BanJNDI") // the name is a constant
    public static ContainerContext capture() {
        try {
            Class<?> api = Class.forName(
                    "jakarta.enterprise.concurrent.ContextService",
                    false,
                    Thread.currentThread().getContextClassLoader());
            Object service = InitialContext.doLookup("java:comp/DefaultContextService");
            Executor direct = Runnable::run;
            return new ContainerContext(
                    (Executor) api.getMethod("createContextualProxy", Object.class, Map.class, Class.class)
                            .invoke(service, direct, PROPERTIES, Executor.class));
        } catch (ReflectiveOperationException | NamingException | RuntimeException | LinkageError e) {
            LOG.log(Level.DEBUG, "there is no context of an application server: {0}", e.toString());
            return NONE;
        }
    }

    /**
     * Runs a task exactly once on the calling thread, with the application server's thread context applied. If the
     * server refuses to apply the context, the task runs without it. Any exception thrown by the task propagates to the
     * caller.
     */
    public void run(Runnable task) {
        if (contextual == null) {
            task.run();
            return;
        }
        Attempt attempt = new Attempt(task);
        try {
            contextual.execute(attempt);
        } catch (RuntimeException e) {
            // A server may refuse the context while the application starts or stops, and Muster works at both times.
            LOG.log(Level.DEBUG, "the application server has refused its context", e);
        }
        attempt.finish();
    }

    /**
     * Wraps a task and records whether it started and what it threw. This distinguishes a failure of the task from a
     * failure of the application server to set up the thread context.
     */
    private static final class Attempt implements Runnable {
        private final Runnable task;
        private boolean begun;
        private @Nullable Throwable failure;

        Attempt(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            begun = true;
            try {
                task.run();
            } catch (Throwable e) {
                failure = e;
            }
        }

        /**
         * Runs the task now if the application server never started it. Otherwise rethrows the task's failure, if any.
         * That includes checked exceptions, which Kotlin code throws without declaring them.
         */
        @SuppressWarnings("unchecked") // erased, so the cast checks nothing
        <E extends Throwable> void finish() throws E {
            if (!begun) {
                task.run();
            } else if (failure != null) {
                throw (E) failure;
            }
        }
    }
}
