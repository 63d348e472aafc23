package io.muster.cdi.service;

import io.muster.MusterConfig;
import io.muster.Preset;
import io.muster.bytecode.Classes;
import io.muster.cdi.Activity;
import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.ClassProxy;
import io.muster.cdi.extension.model.Overrides;
import io.muster.cdi.extension.model.TestRunners;
import io.muster.service.workflow.internal.ActivityType;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Named;
import jakarta.inject.Singleton;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes sure that, in tests, a call of an activity on a mock, spy, alternative or produced object still runs as an
 * activity. The container does not intercept those objects, so this class puts a proxy into each field through which
 * workflow code reaches one. It also finds the stand-ins of the beans that the services call. It is thread-safe.
 */
final class TestDoubles {
    /** How many beans may lie between a workflow and its activities. */
    private static final int DEPTH_MAX = 3;

    private final BeanContainer container;
    private final Set<Declared> declared = new CopyOnWriteArraySet<>();

    /** The activities of the current node. The proxies in the fields of beans outlast a reset. */
    private final Map<Declared, ActivityType> activities = new ConcurrentHashMap<>();

    private final Map<ActivityType, Target> targets = new ConcurrentHashMap<>();

    private record Declared(Class<?> bean, Method method) {}

    /**
     * The object that stands in for the bean of an activity, and its method.
     *
     * @param own the activity's bean if the object is its client proxy, which may have a mock installed
     */
    record Target(Object object, Method method, @Nullable Bean<?> own) {}

    TestDoubles(BeanContainer container) {
        this.container = container;
    }

    /** Returns whether the application runs in a test. */
    static boolean enabled(MusterConfig config) {
        return config.preset() == Preset.TESTING || TestRunners.active();
    }

    static boolean isAlternative(Class<?> bean) {
        return Stream.of(bean.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(type -> type == Alternative.class || type.isAnnotationPresent(Alternative.class));
    }

    /** Returns whether a class with activities is an alternative, or extends a class that could run them itself. */
    static boolean isFake(Class<?> bean) {
        Class<?> parent = bean.getSuperclass();
        return isAlternative(bean)
                || (parent != null
                        && !Modifier.isAbstract(parent.getModifiers())
                        && ClassMembers.methods(parent).stream()
                                .anyMatch(method -> method.isAnnotationPresent(Activity.class)));
    }

    /** Returns whether the calls of a class with activities go to a test double, or may do so later in the test. */
    static boolean mayReplace(Class<?> type, BeanAccess beans) {
        BeanContainer container = beans.container();
        Bean<?> own = container.getBeans(Object.class, Any.Literal.INSTANCE).stream()
                .filter(bean -> bean.getBeanClass() == type)
                .findFirst()
                .orElse(null);
        if (own == null || isFake(type)) {
            return true;
        }
        boolean outranked = own.getTypes().stream()
                .filter(each -> each != Object.class)
                .flatMap(each -> container.getBeans(each, Any.Literal.INSTANCE).stream())
                .anyMatch(
                        other -> !other.equals(own) && (other.isAlternative() || isAlternative(other.getBeanClass())));
        return outranked
                || (container.isNormalScope(own.getScope())
                        && acceptsMocks(
                                container.getReference(own, Object.class, container.createCreationalContext(own))));
    }

    /** Returns whether a call of a target reaches a test double. It needs a request context. */
    @SuppressWarnings("ReferenceEquality") // a mock may equal anything
    boolean isDouble(Target target) throws ReflectiveOperationException {
        Bean<?> own = target.own();
        if (own == null) {
            return true;
        }
        return behind(target.object()) != container.getContext(own.getScope()).get(own);
    }

    private static Object behind(Object proxy) throws ReflectiveOperationException {
        return proxy.getClass().getMethod("arc_contextualInstance").invoke(proxy);
    }

    /** Returns what the client proxy of a bean calls now, which may be a mock, or null if it accepts no mocks. */
    static @Nullable Object installed(Bean<?> bean, BeanContainer container) throws ReflectiveOperationException {
        if (!container.isNormalScope(bean.getScope())) {
            return null;
        }
        Object proxy = container.getReference(bean, Object.class, container.createCreationalContext(bean));
        return acceptsMocks(proxy) ? behind(proxy) : null;
    }

    /** Returns the alternative that is injected in place of a bean, or else that bean. */
    @SuppressWarnings("unchecked") // the alternative has the bean's class as a type
    static <B> Bean<B> replacement(Bean<B> bean, BeanContainer container) {
        Annotation[] qualifiers = bean.getQualifiers().stream()
                .filter(qualifier -> !(qualifier instanceof Named))
                .toArray(Annotation[]::new);
        try {
            Bean<?> chosen = container.resolve(container.getBeans(bean.getBeanClass(), qualifiers));
            return chosen != null && bean.getTypes().contains(bean.getBeanClass()) ? (Bean<B>) chosen : bean;
        } catch (AmbiguousResolutionException noAlternative) {
            return bean;
        }
    }

    /** Adds an activity, before any workflow runs. */
    void add(Class<?> bean, Method method, ActivityType activity) {
        declared.add(new Declared(bean, method));
        Optional.ofNullable(activities.put(new Declared(bean, method), activity))
                .ifPresent(targets::remove);
    }

    /** Returns the object that received the latest call of an activity, unless that was the activity's own bean. */
    Optional<Target> target(ActivityType activity) {
        return Optional.ofNullable(targets.get(activity));
    }

    /** Returns the fields of a class of the application that may hold beans. */
    static List<Field> fields(Class<?> type) {
        return Stream.<Class<?>>iterate(
                        type, owner -> owner != null && owner.getClassLoader() != null, Class::getSuperclass)
                .flatMap(owner -> ClassMembers.declared(owner::getDeclaredFields).stream())
                .filter(field -> !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                .filter(field -> field.getType().getClassLoader() != null
                        && !field.getType().isArray())
                .toList();
    }

    /** Wraps the test doubles in proxies, in the fields of a workflow instance and of the beans that it uses. */
    void journal(Object instance, Class<?> type) throws IllegalAccessException {
        journal(instance, type, 0);
    }

    private synchronized void journal(Object instance, Class<?> type, int depth) throws IllegalAccessException {
        for (Field field : fields(type)) {
            Object value = field.trySetAccessible() ? field.get(instance) : null;
            if (value == null || ClassProxy.isProxy(value)) {
                continue;
            }
            Bean<?> bean = resolve(field);
            List<Declared> offered = offeredBy(field.getType());
            boolean own = bean != null && offered.stream().anyMatch(each -> each.bean() == bean.getBeanClass());
            if (!offered.isEmpty() && (!own || acceptsMocks(value)) && bean != null) {
                field.set(instance, proxy(field.getType(), value, own ? bean : null, offered));
            } else if (offered.isEmpty()
                    && bean != null
                    && depth < DEPTH_MAX
                    && !Classes.isOfMuster(bean.getBeanClass())) {
                Object helper = unwrap(bean, value);
                if (helper != null) {
                    journal(helper, bean.getBeanClass(), depth + 1);
                }
            }
        }
    }

    private @Nullable Bean<?> resolve(Field field) {
        Annotation[] qualifiers = Stream.of(field.getAnnotations())
                .filter(annotation -> container.isQualifier(annotation.annotationType()))
                .toArray(Annotation[]::new);
        try {
            return container.resolve(container.getBeans(field.getGenericType(), qualifiers));
        } catch (RuntimeException notOneBean) {
            return null;
        }
    }

    /**
     * Returns the instance behind a reference, or null if it is not of the bean's class or its scope is not
     * application, singleton or dependent.
     */
    private <B> @Nullable Object unwrap(Bean<B> bean, Object reference) {
        Class<? extends Annotation> scope = bean.getScope();
        Object instance = scope == ApplicationScoped.class
                ? container.getContext(scope).get(bean, container.createCreationalContext(bean))
                : scope == Dependent.class || scope == Singleton.class ? reference : null;
        return bean.getBeanClass().isInstance(instance) ? instance : null;
    }

    /** Returns whether a reference is a Quarkus client proxy, in which a test can install a mock at any time. */
    private static boolean acceptsMocks(Object reference) {
        return Stream.of(reference.getClass().getInterfaces())
                .anyMatch(type -> type.getName().equals("io.quarkus.arc.impl.Mockable"));
    }

    /** Returns the activities of a class, or else those of the classes that implement it. */
    private List<Declared> offeredBy(Class<?> type) {
        List<Declared> own =
                declared.stream().filter(each -> each.bean() == type).toList();
        return !own.isEmpty()
                ? own
                : declared.stream()
                        .filter(each -> type.isAssignableFrom(each.bean()))
                        .toList();
    }

    private Object proxy(Class<?> type, Object target, @Nullable Bean<?> own, List<Declared> offered) {
        return ClassProxy.of(type, (_, method, given) -> {
            @Nullable Object[] arguments = given == null ? new Object[0] : given;
            method.trySetAccessible();
            for (Declared each : ActivityType.journaled() ? offered : List.<Declared>of()) {
                if (new Overrides(each.bean()).implementation(method).equals(each.method())) {
                    ActivityType activity = Objects.requireNonNull(activities.get(each));
                    targets.put(activity, new Target(target, method, own));
                    return activity.call(arguments);
                }
            }
            return ClassMembers.invoke(method, target, arguments);
        });
    }
}
