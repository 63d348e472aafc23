package io.muster.cdi.extension;

import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.util.Set;

/**
 * An injection target that forwards every call to another one.
 *
 * @param <T> the bean class
 */
abstract class ForwardingTarget<T> implements InjectionTarget<T> {
    private final InjectionTarget<T> target;

    ForwardingTarget(InjectionTarget<T> target) {
        this.target = target;
    }

    @Override
    public void inject(T instance, CreationalContext<T> context) {
        target.inject(instance, context);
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
