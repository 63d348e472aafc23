package io.muster.cdi.extension.routing;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.Roles;
import io.muster.options.RequestWrites;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Passes the request of an asynchronous call to the thread that completes it. Helidon needs its context there to send
 * the response, and Quarkus its request scope to build one. Both are optional, and called by reflection. Thread-safe.
 */
final class RequestPropagation {
    private static final String HELIDON = "io.helidon.common.context.Context";
    private static final String THREAD_CONTEXT = "org.eclipse.microprofile.context.ThreadContext";

    private final Optional<Class<?>> helidon = load(HELIDON + "s");
    private final Optional<Class<?>> helidonContext = load(HELIDON);
    private final Optional<Class<?>> quarkus = load("io.quarkus.arc.Arc").flatMap(_ -> load(THREAD_CONTEXT));

    private static Optional<Class<?>> load(String name) {
        return Classes.load(name, RequestPropagation.class);
    }

    /**
     * Returns whether Helidon has called a resource method. The virtual thread of the request waits for the result in
     * any case.
     */
    boolean shouldWait(Method method) throws ReflectiveOperationException {
        return Thread.currentThread().isVirtual() && currentOfHelidon() != null && Roles.isCalledByFramework(method);
    }

    private @Nullable Object currentOfHelidon() throws ReflectiveOperationException {
        return helidon.isEmpty()
                ? null
                : ((Optional<?>) helidon.get().getMethod("context").invoke(null)).orElse(null);
    }

    /** Returns an executor that runs a task on the submitting thread, with the request of the current thread. */
    Executor capture() throws ReflectiveOperationException {
        return RequestWrites.carrying(captureContext());
    }

    private Executor captureContext() throws ReflectiveOperationException {
        Object context = currentOfHelidon();
        if (context != null) {
            Method run = helidon.orElseThrow().getMethod("runInContext", helidonContext.orElseThrow(), Runnable.class);
            return task -> {
                try {
                    run.invoke(null, context, task);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException("cannot enter the context of a Helidon request", e);
                }
            };
        }
        try {
            return quarkus.isEmpty() ? Runnable::run : captureScope(quarkus.get());
        } catch (InvocationTargetException e) {
            // The application has the API of Context Propagation without its extension, and so has no REST requests.
            return Runnable::run;
        }
    }

    private static Executor captureScope(Class<?> api) throws ReflectiveOperationException {
        Method start = api.getMethod("builder");
        Class<?> type = start.getReturnType();
        Object builder = start.invoke(null);
        type.getMethod("propagated", String[].class).invoke(builder, (Object) new String[] {"CDI"});
        type.getMethod("cleared", String[].class).invoke(builder, (Object) new String[0]);
        type.getMethod("unchanged", String[].class).invoke(builder, (Object) new String[] {"Remaining"});
        return (Executor) api.getMethod("currentContextExecutor")
                .invoke(type.getMethod("build").invoke(builder));
    }
}
