package io.muster.cdi.extension;

import io.muster.cdi.extension.model.ClassProxy;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Creates the instances of a bean whose calls Muster must see, and closes their {@link InterceptionGaps}.
 *
 * @param <T> the bean class
 */
final class InterceptedTarget<T> extends ForwardingTarget<T> {
    private final AnnotatedType<T> type;
    private final Class<T> bean;
    private final boolean facade;
    private final Predicate<Method> wanted;
    private final InterceptionGaps.Handler handler;
    private final Map<Class<?>, InterceptionGaps> gaps = new ConcurrentHashMap<>();

    /**
     * Wraps the container's target.
     *
     * @param facade whether the instances only forward calls, so that they need no injection and no callback
     */
    InterceptedTarget(
            InjectionTarget<T> target,
            AnnotatedType<T> type,
            boolean facade,
            Predicate<Method> wanted,
            InterceptionGaps.Handler handler) {
        super(target);
        this.type = type;
        this.bean = type.getJavaClass();
        this.facade = facade;
        this.wanted = wanted;
        this.handler = handler;
    }

    @Override
    public T produce(CreationalContext<T> context) {
        if (facade && !type.isAnnotationPresent(Routed.class)) {
            return bean.cast(ClassProxy.of(
                    bean,
                    (self, method, arguments) -> handler.handle(new UninterceptedCall(bean, self, method, arguments))));
        }
        T instance = super.produce(context);
        return bean.cast(
                gaps.computeIfAbsent(instance.getClass(), subclass -> new InterceptionGaps(bean, subclass, wanted))
                        .close(instance, handler));
    }

    @Override
    public void inject(T instance, CreationalContext<T> context) {
        if (!facade) {
            super.inject(instance, context);
        }
    }

    @Override
    public void postConstruct(T instance) {
        if (!facade) {
            super.postConstruct(instance);
        }
    }

    @Override
    public void preDestroy(T instance) {
        if (!facade) {
            super.preDestroy(instance);
        }
    }
}
