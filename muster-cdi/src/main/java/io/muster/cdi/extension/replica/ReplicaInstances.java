package io.muster.cdi.extension.replica;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.LocalState;
import io.muster.cdi.extension.model.Problems;
import io.muster.cdi.extension.model.ReplicatedBean;
import io.muster.cdi.extension.model.Roles;
import io.muster.codes.DeploymentErrors;
import io.muster.release.CacheField;
import io.muster.release.HookBuffers;
import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.CreationException;
import jakarta.enterprise.inject.spi.AnnotatedParameter;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.DefinitionException;
import jakarta.enterprise.inject.spi.InjectionPoint;
import jakarta.enterprise.inject.spi.InjectionTarget;
import jakarta.inject.Inject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The instances that commands are applied to, one for each replicated bean. The container creates and injects them
 * without proxies or interceptors. The lifecycle thread creates and destroys them; any thread may look them up.
 */
public final class ReplicaInstances {
    private final Map<ReplicatedBean<?>, Made<?>> made = new LinkedHashMap<>();

    private final Map<Class<?>, Object> byClass = new HashMap<>();
    private final Map<Class<?>, List<CacheField>> caches = new HashMap<>();
    private final Map<Class<?>, String> outsideBuffers = new HashMap<>();
    private final Set<Class<?>> seeded = new HashSet<>();
    private final RollbackScopes rollbackScopes;

    /** An instance and the container objects needed to destroy it. */
    private record Made<T>(
            InjectionTarget<T> target,
            CreationalContext<T> context,
            T instance,
            UninterceptedType<T> view,
            Set<Class<?>> neighbours,
            List<Field> requestViews) {
        private void set(Field field, @Nullable Object value) {
            try {
                field.setAccessible(true);
                field.set(instance, value);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " cannot be set", e);
            }
        }

        void inject(Map<Class<?>, Object> all) {
            view.neighbours().forEach((field, type) -> set(field, all.get(type)));
            view.properties().forEach(field -> set(field.getJavaMember(), ConfigPropertyValues.of(field)));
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
        rollbackScopes = new RollbackScopes(List.copyOf(beans), this::injectedInto);
    }

    private <T> void make(
            ReplicatedBean<T> bean,
            BeanManager container,
            InjectionTargets targets,
            Map<Class<?>, ReplicatedBean<?>> all) {
        if (made.containsKey(bean)) {
            return;
        }
        UninterceptedType<T> view = new UninterceptedType<>(bean.type(), container, all.keySet());
        Set<Class<?>> neighbours = new LinkedHashSet<>(view.constructorNeighbours());
        // The recursion ends, because validation has rejected cycles of constructor injection.
        neighbours.forEach(type -> make(Objects.requireNonNull(all.get(type)), container, targets, all));
        Bean<T> owner = view.bean();
        InjectionTarget<T> target = targets.of(view, owner);
        CreationalContext<T> context = container.createCreationalContext(owner);
        // With the bean's context, produce would offer this instance to dependent objects in place of the facade.
        T instance = view.parameters().isEmpty()
                ? target.produce(container.createCreationalContext(null))
                : construct(view, target, context, container);
        if (instance.getClass() != bean.javaClass()) {
            throw new DefinitionException(DeploymentErrors.SUBCLASSED_BY_CONTAINER + " "
                    + bean.javaClass().getSimpleName()
                    + ": the container made a " + instance.getClass().getName()
                    + " instead of a plain instance. Remove what makes it wrap the class");
        }
        neighbours.addAll(view.neighbours().values());
        List<Field> requestViews = ClassMembers.fields(bean.javaClass())
                .filter(field -> Roles.isRequestContext(field) && field.trySetAccessible())
                .toList();
        made.put(bean, new Made<>(target, context, instance, view, neighbours, requestViews));

        byClass.put(bean.javaClass(), instance);
    }

    /** Calls a constructor with the plain instances of replicated beans, where the container would pass facades. */
    private <T> T construct(
            UninterceptedType<T> view, InjectionTarget<T> target, CreationalContext<T> context, BeanManager container) {
        List<AnnotatedParameter<T>> parameters = view.parameters();
        @Nullable Object[] arguments = new @Nullable Object[parameters.size()];
        for (InjectionPoint point : target.getInjectionPoints()) {
            if (point.getMember() instanceof Constructor
                    && point.getAnnotated() instanceof AnnotatedParameter<?> seen) {
                AnnotatedParameter<T> parameter = parameters.get(seen.getPosition());
                Class<?> neighbour = view.replicatedTarget(parameter);
                if (neighbour != null) {
                    arguments[seen.getPosition()] = byClass.get(neighbour);
                } else if (ConfigPropertyValues.isUnsatisfied(parameter, container)) {
                    arguments[seen.getPosition()] = ConfigPropertyValues.of(parameter);
                } else {
                    arguments[seen.getPosition()] = container.getInjectableReference(point, context);
                }
            }
        }
        Constructor<?> constructor =
                (Constructor<?>) parameters.getFirst().getDeclaringCallable().getJavaMember();
        try {
            constructor.setAccessible(true);
            return view.getJavaClass().cast(constructor.newInstance(arguments));
        } catch (ReflectiveOperationException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new CreationException(constructor + " failed", e);
        }
    }

    /**
     * Validates the injection points, as the container does for its own beans. Also checks the replicated beans that
     * are injected by an interface or superclass.
     */
    public static <T> void validate(
            ReplicatedBean<T> bean,
            BeanManager container,
            InjectionTargets targets,
            Map<Class<?>, ReplicatedBean<?>> all,
            Problems problems) {
        InjectionCheck check = new InjectionCheck(bean, container, all, problems);
        UninterceptedType<T> view = new UninterceptedType<>(bean.type(), container, all.keySet());
        view.neighbours().forEach((field, type) -> check.check(field.getName(), type));
        view.constructorNeighbours().forEach(type -> check.check("<init>", type));
        if (needs(bean, bean, container, all, new HashSet<>())) {
            problems.error(
                    DeploymentErrors.INDIRECT_INJECTION,
                    bean.javaClass().getSimpleName(),
                    "is in a cycle of replicated beans that inject each other by constructor. Inject"
                            + " one of them into a field");
        }
        view.properties()
                .forEach(field -> check.checkProperty(field.getJavaMember().getName(), field));
        view.parameters().stream()
                .filter(parameter -> ConfigPropertyValues.isUnsatisfied(parameter, container))
                .forEach(parameter -> check.checkProperty("<init>", parameter));
        if (bean.type().getMethods().stream()
                .filter(method -> method.isAnnotationPresent(Inject.class))
                .flatMap(method -> method.getParameters().stream())
                .anyMatch(check::refuseProperty)) {
            return;
        }
        for (InjectionPoint point : targets.of(view, view.bean()).getInjectionPoints()) {
            targets.validate(point);
            check.check(point);
        }
    }

    /** Returns whether the constructor of {@code bean} needs {@code other}, directly or transitively. */
    private static boolean needs(
            ReplicatedBean<?> bean,
            ReplicatedBean<?> other,
            BeanManager container,
            Map<Class<?>, ReplicatedBean<?>> all,
            Set<Class<?>> seen) {
        return new UninterceptedType<>(bean.type(), container, all.keySet())
                .constructorNeighbours().stream()
                        .anyMatch(type -> type == other.javaClass()
                                || (seen.add(type)
                                        && needs(Objects.requireNonNull(all.get(type)), other, container, all, seen)));
    }

    /** Injects all instances, and only then runs their {@code @PostConstruct} methods, which may call each other. */
    public void inject() {
        made.values().forEach(one -> one.inject(byClass));
        made.values().forEach(Made::ready);
    }

    /**
     * Records the initial values of the cache fields, and the buffers that batch hooks have in other classes. Call it
     * after {@link #inject()}.
     */
    public void recordLocalState(LocalState local) {
        seeded.addAll(local.seeded());
        outsideBuffers.putAll(local.outsideBuffers());
        byClass.forEach((type, instance) -> caches.put(
                type,
                local.caches().getOrDefault(type, Set.of()).stream()
                        .map(field -> new CacheField(field, instance))
                        .toList()));
    }

    /** Returns whether the first state of a bean may differ between nodes. */
    boolean isSeeded(ReplicatedBean<?> bean) {
        return seeded.contains(bean.javaClass());
    }

    /** Resets the cache fields of a bean to their initial values. */
    void resetCaches(ReplicatedBean<?> bean) {
        caches.getOrDefault(bean.javaClass(), List.of()).forEach(CacheField::reset);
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

    RollbackScopes rollbackScopes() {
        return rollbackScopes;
    }

    /** Returns the replicated beans that are injected into a bean. */
    private List<ReplicatedBean<?>> injectedInto(ReplicatedBean<?> bean) {
        Collection<Class<?>> types = Objects.requireNonNull(made.get(bean)).neighbours();
        return made.keySet().stream()
                .filter(other -> types.contains(other.javaClass()))
                .toList();
    }

    /**
     * Returns the replica instance for a call of a facade. Jakarta REST sets its views of the current request only on
     * the facade, so this method passes them on.
     */
    public Object behind(ReplicatedBean<?> bean, Object facade) throws IllegalAccessException {
        Made<?> one = Objects.requireNonNull(made.get(bean));
        for (Field field : one.requestViews()) {
            Object view = field.get(facade);
            if (view != null) {
                one.set(field, view);
            }
        }
        return one.instance();
    }

    /** Records the fields in which the writes of a bean may collect data for a batch hook. */
    void recordBuffers(ReplicatedBean<?> bean, HookBuffers buffers) {
        String outside = outsideBuffers.get(bean.javaClass());
        if (outside != null) {
            buffers.recordOpaque(outside);
        }
        buffers.record(
                bean.javaClass(), of(bean), bean.own() != null, field -> field.isAnnotationPresent(Inject.class));
    }
}
