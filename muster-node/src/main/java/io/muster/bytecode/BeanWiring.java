package io.muster.bytecode;

import java.lang.annotation.Annotation;
import java.lang.invoke.MethodType;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The producers, observers and initializers that the container calls in an application's beans. Immutable. */
final class BeanWiring {
    private final List<Executable> initializers = new ArrayList<>();
    private final List<Parameter> events = new ArrayList<>();
    private final Map<AnnotatedElement, Class<?>> producers = new LinkedHashMap<>();

    /** Reads bean classes, which include their superclasses. */
    BeanWiring(Collection<Class<?>> beans) {
        for (Class<?> bean : beans) {
            try {
                Declarations.code(bean).forEach(this::add);
                Stream.of(bean.getDeclaredFields())
                        .filter(BeanWiring::isProducer)
                        .forEach(field -> producers.put(field, boxed(field.getType())));
            } catch (LinkageError optionalDependency) {
                // The container cannot read this class either.
            }
        }
    }

    private void add(Executable code) {
        List<Parameter> observed = Stream.of(code.getParameters())
                .filter(each -> Declarations.has(each, "Observes"))
                .toList();
        observed.stream()
                .filter(each -> !Declarations.has(each, "Initialized", "BeforeDestroyed", "Destroyed"))
                .forEach(events::add);
        if (code instanceof Constructor
                || !observed.isEmpty()
                || Declarations.has(code, "Inject", "PostConstruct", "Restore", "Startup")) {
            initializers.add(code);
        }
        if (code instanceof Method method && isProducer(method)) {
            producers.put(method, boxed(method.getReturnType()));
        }
    }

    /** Some containers accept a scope without {@code @Produces}. Jakarta REST has an annotation of the same name. */
    private static boolean isProducer(AnnotatedElement member) {
        return Stream.of(member.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(type -> type.getName().equals("jakarta.enterprise.inject.Produces")
                        || Declarations.has(type, "Scope", "NormalScope"));
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Returns the code that can set up fields before a write reads them. */
    List<Executable> initializers() {
        return initializers;
    }

    /** Returns the synchronous observers of the events of a class. */
    List<Executable> observers(Class<?> event) {
        return events.stream()
                .filter(each -> each.getType().isAssignableFrom(event))
                .map(Parameter::getDeclaringExecutable)
                .toList();
    }

    /** Returns the methods and fields that produce a class, with any qualifiers. */
    List<AnnotatedElement> producers(Class<?> wanted) {
        return producers.entrySet().stream()
                .filter(each -> boxed(wanted).isAssignableFrom(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the methods and fields that can produce the value of an injection point. */
    List<AnnotatedElement> producers(AnnotatedElement point, Type type) {
        String name = Declarations.attribute(point, "Named", "value").orElse("");
        List<Class<?>> classes = Declarations.classes(type).toList();
        boolean lookup =
                classes.getFirst().getName().matches("jakarta\\..*\\.(Instance|Provider)") && classes.size() > 1;
        return producers(classes.get(lookup ? 1 : 0)).stream()
                .filter(producer -> qualifiers(point).allMatch(producer::isAnnotationPresent))
                .filter(producer -> name.isEmpty()
                        || List.of("", name)
                                .contains(Declarations.attribute(producer, "Named", "value")
                                        .orElse("")))
                .toList();
    }

    /** Returns whether the container injects a field. In some containers a qualifier suffices. */
    static boolean isInjected(Field field) {
        return !isProducer(field)
                && (Declarations.has(field, "Inject")
                        || qualifiers(field).findAny().isPresent());
    }

    private static Stream<Class<? extends Annotation>> qualifiers(AnnotatedElement point) {
        return Stream.of(point.getAnnotations())
                .<Class<? extends Annotation>>map(Annotation::annotationType)
                .filter(type -> Declarations.has(type, "Qualifier")
                        && !type.getSimpleName().matches("Any|Default"));
    }
}
