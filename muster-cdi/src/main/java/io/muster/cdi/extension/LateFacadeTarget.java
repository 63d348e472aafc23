package io.muster.cdi.extension;

import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Lets the container create a facade while the application stops, as the first call from a {@code @PreDestroy} method
 * requires. Jersey injects the context of requests into a resource, and fails at that once it has stopped.
 *
 * @param <T> the bean class
 */
final class LateFacadeTarget<T> extends ForwardingTarget<T> {
    private final BooleanSupplier stopping;

    /** Wraps a target that already has the wrappers of all other extensions. */
    LateFacadeTarget(InjectionTarget<T> target, BooleanSupplier stopping) {
        super(target);
        this.stopping = stopping;
    }

    @Override
    public void inject(T instance, CreationalContext<T> context) {
        try {
            super.inject(instance, context);
        } catch (IllegalStateException e) {
            if (!stopping.getAsBoolean() || !involvesJersey(e)) {
                throw e;
            }
        }
    }

    /** Looks at the stack, because neither Jersey nor its injector HK2 has an exception class for this failure. */
    private static boolean involvesJersey(IllegalStateException failure) {
        return Stream.of(failure.getStackTrace())
                .anyMatch(frame -> frame.getClassName().matches(".*\\.(jersey|hk2)\\..*"));
    }
}
