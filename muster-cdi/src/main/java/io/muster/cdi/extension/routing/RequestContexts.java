package io.muster.cdi.extension.routing;

import jakarta.enterprise.context.ContextNotActiveException;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.spi.Context;
import jakarta.enterprise.inject.spi.BeanManager;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.jspecify.annotations.Nullable;

/**
 * Finds the request context of the calling thread. Standard CDI signals a missing context with an exception, which
 * costs more than a read. Weld offers a direct query, which is looked up by name so that other containers still work.
 */
final class RequestContexts {
    private static final String WELD_ASKS = "isContextActive";

    private final BeanManager container;
    private final @Nullable MethodHandle isActive;

    RequestContexts(BeanManager container) {
        this.container = container;
        this.isActive = find(container);
    }

    private static @Nullable MethodHandle find(BeanManager container) {
        try {
            return MethodHandles.publicLookup()
                    .findVirtual(container.getClass(), WELD_ASKS, MethodType.methodType(boolean.class, Class.class))
                    .bindTo(container);
        } catch (NoSuchMethodException | IllegalAccessException e) {
            return null;
        }
    }

    /** Returns the active request context, or null outside a request. */
    @Nullable
    Context current() {
        if (!mayBeActive()) {
            return null;
        }
        try {
            return container.getContext(RequestScoped.class);
        } catch (ContextNotActiveException outside) {
            return null;
        }
    }

    private boolean mayBeActive() {
        MethodHandle known = isActive;
        if (known == null) {
            return true;
        }
        try {
            return (boolean) known.invokeExact(RequestScoped.class);
        } catch (Throwable e) {
            // The caller then falls back to the standard lookup.
            return true;
        }
    }
}
