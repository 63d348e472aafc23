package io.muster.cdi.extension;

import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Lets the container create a facade while the application stops, as the first call from a {@code @PreDestroy} method
 * requires. Jersey injects the context of requests into a resource, and fails at that once it has stopped.
 *
 * @param <T> the bean class
 * @param target the target with the wrappers of all other extensions
 * @param stopping tells whether the application has begun to stop
 */
record LateFacadeTarget<T>(InjectionTarget<T> target, BooleanSupplier stopping) implements InjectionTarget<T> {
    @Override
    public void inject(T instance, CreationalContext<T> context) {
        try {
            target.inject(instance, context);
        } catch (IllegalStateException e) {
            if (!stopping.getAsBoolean()) {
                throw e;
            }
        }
    }

    @Override
    public T produce(CreationalContext<T> context) {
        return target.produce(context);
    }

    @Override
    public void postConstruct(T instance) {
        target.postConstruct(instance);
    }

    @Override
    public void preDestroy(T instance) {
        target.preDestroy(instance);
    }

    @Override
    public void dispose(T instance) {
        target.dispose(instance);
    }

    @Override
    public Set<InjectionPoint> getInjectionPoints() {
        return target.getInjectionPoints();
    }
}
