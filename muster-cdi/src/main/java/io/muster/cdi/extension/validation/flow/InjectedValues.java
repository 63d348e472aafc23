package io.muster.cdi.extension.validation.flow;

import io.muster.bytecode.Classes;
import io.muster.bytecode.InputNames;
import io.muster.cdi.Deterministic;
import io.muster.cdi.extension.model.Injections;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.validation.flow.Heap.HeapObject;
import io.muster.cdi.extension.validation.flow.Nondeterminism.Kind;
import io.muster.codec.type.TypeVariables;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells the data-flow analysis what the container injects at an injection point.
 *
 * @param resolves whether the container can resolve beans yet; if not, each point receives its declared type
 * @param nodeLocal the properties outside the release
 */
public record InjectedValues(
        BeanContainer container, boolean resolves, Set<Class<?>> replicated, Set<String> nodeLocal) {
    private static final String CONFIG_PROPERTY = "org.eclipse.microprofile.config.inject.ConfigProperty";

    /** The annotations that mark an injected value as a setting of one node. */
    private static final Set<String> SETTINGS =
            Set.of("org.eclipse.microprofile.config.inject.ConfigProperties", "io.smallrye.config.ConfigMapping");

    private static final Set<String> SCOPES_OF_REQUESTS =
            Set.of("RequestScoped", "SessionScoped", "ConversationScoped", "TransactionScoped");

    public InjectedValues(BeanContainer container, boolean resolves) {
        this(container, resolves, Set.of(), Set.of());
    }

    /** Returns whether a field is injected. In some containers a qualifier suffices, without {@code @Inject}. */
    boolean isInjectionPoint(Field field) {
        return !Modifier.isStatic(field.getModifiers())
                && !field.isAnnotationPresent(Produces.class)
                && Stream.of(field.getAnnotations())
                        .map(Annotation::annotationType)
                        .anyMatch(type -> type == Inject.class || container.isQualifier(type));
    }

    /**
     * Returns the value of a field or parameter.
     *
     * @param name the point for messages, such as {@code Stock.clock}
     * @param producers returns what a producer method or field of a class yields, or null if its code is not read
     */
    Value of(
            AnnotatedElement point,
            Type declared,
            String name,
            BiFunction<Class<?>, Member, @Nullable Value> producers) {
        Type type = Injections.element(declared);
        Class<?> wanted = TypeVariables.erasure(type);
        Value local = local(point, wanted, name, setting(point, declared));
        if (!resolves) {
            return local.or(Value.of(new HeapObject.Shared(wanted, true)));
        }
        if (!local.sources().isEmpty() || point.isAnnotationPresent(Deterministic.class)) {
            return local;
        }
        Value value = Value.NONE;
        List<Annotation> qualifiers = Injections.qualifiers(
                container, List.of(point.getAnnotations()), point instanceof Field field ? field.getName() : "");
        List<Bean<?>> beans = Injections.beans(container, type, qualifiers);
        if (beans.isEmpty()) {
            // A refused deployment has not added the replicated beans to the container.
            return replicated.stream()
                    .filter(wanted::isAssignableFrom)
                    .map(each -> Value.of(new HeapObject.Bean(each)))
                    .reduce(value, Value::or);
        }
        for (Bean<?> bean : beans) {
            Class<?> owner = bean.getBeanClass();
            Value known;
            if (owner != null && wanted.isAssignableFrom(owner)) {
                known = Value.of(
                        Stereotypes.isReplicated(owner)
                                ? new HeapObject.Bean(owner)
                                : new HeapObject.Shared(owner, true));
            } else {
                Member producer = owner == null ? null : producer(bean, owner);
                known = owner == null || producer == null ? null : producers.apply(owner, producer);
            }
            if (known != null
                    && known.objects().contains(HeapObject.Scoped.PRODUCED)
                    && (type.equals(declared) || bean.getScope() != Dependent.class)) {
                // The producer runs once, and not inside a call.
                known = known.without(HeapObject.Scoped.class);
            }
            value = value.or(known == null ? unread(wanted, name) : known);
            if (container.isNormalScope(bean.getScope()) && bean.getScope() != ApplicationScoped.class) {
                String scope = bean.getScope().getSimpleName();
                value = value.or(Value.of(
                        new HeapObject.Scoped("@" + scope, beans.size() == 1 && SCOPES_OF_REQUESTS.contains(scope))));
            }
        }
        return value;
    }

    /** Returns the kind of injected configuration. A provider or supplier may see another value after the start. */
    private Kind setting(AnnotatedElement point, Type declared) {
        Class<?> type = TypeVariables.erasure(declared);
        boolean fixed = !Provider.class.isAssignableFrom(type) && type != Supplier.class;
        return fixed && InputNames.isInRelease(point, declared, nodeLocal) ? Kind.SETTING : Kind.ENVIRONMENT;
    }

    /** Returns whether a point receives configuration. */
    static boolean isSetting(AnnotatedElement point, Class<?> wanted) {
        return !local(point, wanted, "", Kind.SETTING).sources().isEmpty();
    }

    private static Value local(AnnotatedElement point, Class<?> wanted, String name, Kind kind) {
        List<String> marks = Stream.concat(
                        Stream.of(wanted),
                        Stream.concat(Stream.of(point.getAnnotations()), Stream.of(wanted.getAnnotations()))
                                .map(Annotation::annotationType))
                .map(Class::getName)
                .toList();
        if (marks.contains(CONFIG_PROPERTY)) {
            return source(kind, "the @ConfigProperty " + name, false);
        }
        return marks.stream().anyMatch(SETTINGS::contains) ? injected(kind, wanted, name) : Value.NONE;
    }

    /** Returns the value of a bean whose code is not analyzed. A clock or generator is assumed to be the system's. */
    private static Value unread(Class<?> wanted, String name) {
        if (InstantSource.class.isAssignableFrom(wanted)) {
            return injected(Kind.CLOCK, wanted, name);
        }
        if (RandomGenerator.class.isAssignableFrom(wanted)) {
            return injected(Kind.RANDOM, wanted, name);
        }
        if (Modifier.isAbstract(wanted.getModifiers()) && !wanted.isPrimitive() && !wanted.isArray()) {
            return Value.of(new HeapObject.Shared(wanted, false));
        }
        // A value of the JDK has no code of its own that could be judged.
        return Classes.isOfJdk(wanted) ? injected(Kind.ENVIRONMENT, wanted, name) : Value.NONE;
    }

    private static Value injected(Kind kind, Class<?> type, String name) {
        return source(kind, "the injected " + type.getSimpleName() + " " + name, true);
    }

    /** Returns a non-deterministic value. Its call chain is a placeholder: it is reported where a write loads it. */
    private static Value source(Kind kind, String what, boolean injected) {
        CallChain container = new CallChain(BeanContainer.class, "inject()", false);
        return new Value(
                Set.of(),
                Set.of(new Nondeterminism(
                        kind, what, container, new Nondeterminism.Fix(kind.remedy(), "", what, injected), null)));
    }

    /**
     * Returns the producer of a bean, or null unless exactly one member has the bean's type and qualifiers. CDI does
     * not expose the producer itself.
     */
    @Nullable
    Member producer(Bean<?> bean, Class<?> owner) {
        Set<Annotation> qualifiers = distinctive(bean.getQualifiers().stream());
        List<Member> found = Stream.<Member>concat(
                        Stream.of(owner.getDeclaredMethods()), Stream.of(owner.getDeclaredFields()))
                .filter(member -> !member.isSynthetic()
                        && bean.getTypes()
                                .contains(
                                        member instanceof Method method
                                                ? method.getGenericReturnType()
                                                : ((Field) member).getGenericType()))
                .filter(member -> produces((AnnotatedElement) member, bean, qualifiers))
                .toList();
        return found.size() == 1 ? found.getFirst() : null;
    }

    /** Returns whether a member can be a bean's producer. Some containers accept a scope without {@code @Produces}. */
    private boolean produces(AnnotatedElement member, Bean<?> bean, Set<Annotation> qualifiers) {
        Named named = member.getAnnotation(Named.class);
        return (member.isAnnotationPresent(Produces.class) || member.isAnnotationPresent(bean.getScope()))
                && (named == null || named.value().isEmpty() || named.value().equals(bean.getName()))
                && distinctive(Stream.of(member.getAnnotations())).equals(qualifiers);
    }

    private Set<Annotation> distinctive(Stream<Annotation> annotations) {
        return annotations
                .filter(each -> container.isQualifier(each.annotationType()))
                .filter(each -> !(each instanceof Any || each instanceof Default || each instanceof Named))
                .collect(Collectors.toSet());
    }
}
