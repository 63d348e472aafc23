package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.validation.InjectionCheck;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.DefinitionException;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The instances that commands are applied to, one for each replicated bean. The container creates and injects them
 * without proxies or interceptors. The lifecycle thread creates and destroys them; any thread may look them up.
 */
public final class ReplicaInstances {
    private final Map<ReplicatedBean<?>, Made<?>> made = new LinkedHashMap<>();
    private final IdentityHashMap<Object, ReplicatedBean<?>> byInstance = new IdentityHashMap<>();

    private final Map<Class<?>, Object> byClass = new HashMap<>();

    /** An instance and the container objects needed to destroy it. */
    private record Made<T>(
            InjectionTarget<T> target, CreationalContext<T> context, T instance, Map<Field, Class<?>> neighbours) {
        static <T> Made<T> of(
                ReplicatedBean<T> bean, UninterceptedType<T> view, BeanManager container, InjectionTargets targets) {
            InjectionTarget<T> target = targets.of(view);
            CreationalContext<T> context = container.createCreationalContext(null);
            T instance = target.produce(context);
            if (instance.getClass() != bean.javaClass()) {
                throw new DefinitionException("MUSTER-1006 " + bean.javaClass().getSimpleName()
                        + ": the container made a " + instance.getClass().getName()
                        + " instead of a plain instance. Remove what makes it wrap the class");
            }
            return new Made<>(target, context, instance, view.neighbours());
        }

        void inject(Map<Class<?>, Object> all) {
            neighbours.forEach((field, type) -> {
                try {
                    field.setAccessible(true);
                    field.set(instance, all.get(type));
                } catch (IllegalAccessException e) {
                    throw new IllegalStateException(field + " cannot be set", e);
                }
            });
            // also runs initializer methods, which come after the fields
            target.inject(instance, context);
        }

        void ready() {
            target.postConstruct(instance);
        }

        void destroy() {
            target.preDestroy(instance);
            context.release();
        }
    }

    /** Makes all instances, so that they can be injected into each other by {@link #inject()}. */
    public ReplicaInstances(
            Collection<ReplicatedBean<?>> beans,
            BeanManager container,
            InjectionTargets targets,
            Map<Class<?>, ReplicatedBean<?>> all) {
        for (ReplicatedBean<?> bean : beans) {
            make(bean, container, targets, all);
        }
    }

    private <T> void make(
            ReplicatedBean<T> bean,
            BeanManager container,
            InjectionTargets targets,
            Map<Class<?>, ReplicatedBean<?>> all) {
        Made<T> one = Made.of(bean, new UninterceptedType<>(bean.type(), container, all.keySet()), container, targets);
        made.put(bean, one);
        byInstance.put(one.instance(), bean);
        byClass.put(bean.javaClass(), one.instance());
    }

    /**
     * Validates the injection points, as the container does for its own beans. Also checks the replicated beans that
     * are injected by an interface or superclass.
     */
    public static void validate(
            ReplicatedBean<?> bean,
            BeanManager container,
            InjectionTargets targets,
            Map<Class<?>, ReplicatedBean<?>> all,
            Problems problems) {
        InjectionCheck check = new InjectionCheck(bean, container, all, problems);
        UninterceptedType<?> view = new UninterceptedType<>(bean.type(), container, all.keySet());
        view.neighbours().forEach((field, type) -> check.check(field, type));
        for (InjectionPoint point : targets.of(view).getInjectionPoints()) {
            targets.validate(point);
            check.check(point);
        }
    }

    /** Injects all instances, and only then runs their {@code @PostConstruct} methods, which may call each other. */
    public void inject() {
        made.values().forEach(one -> one.inject(byClass));
        made.values().forEach(Made::ready);
    }

    /** Runs {@code @PreDestroy} of all instances. */
    public void destroy() {
        made.values().forEach(Made::destroy);
    }

    /** The plain instance of a bean. */
    public <T> T of(ReplicatedBean<T> bean) {
        Made<?> one = made.get(bean);
        if (one == null) {
            throw new IllegalStateException("no plain instance of " + bean);
        }
        return bean.javaClass().cast(one.instance());
    }

    /** Returns the replicated beans that are injected into the fields of a bean. */
    List<ReplicatedBean<?>> injectedInto(ReplicatedBean<?> bean) {
        Collection<Class<?>> types =
                Objects.requireNonNull(made.get(bean)).neighbours().values();
        return made.keySet().stream()
                .filter(other -> types.contains(other.javaClass()))
                .toList();
    }

    /** Returns the replica instance behind a facade that the container made as a direct subclass, or null. */
    public @Nullable Object behind(Object facade) {
        return byClass.get(facade.getClass().getSuperclass());
    }

    /** The bean that an object is the plain instance of; null if it is none. */
    public @Nullable ReplicatedBean<?> beanOf(Object instance) {
        return byInstance.get(instance);
    }
}
