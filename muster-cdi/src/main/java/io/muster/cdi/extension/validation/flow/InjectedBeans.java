package io.muster.cdi.extension.validation.flow;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Injections;
import io.muster.codec.type.TypeVariables;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Asks the container which bean classes a field of a bean can refer to. */
public final class InjectedBeans {
    private final BeanContainer container;
    private final List<Class<?>> selectedByArchive;

    public InjectedBeans(BeanContainer container, Collection<Class<?>> enabled) {
        this.container = container;
        this.selectedByArchive = enabled.stream()
                .filter(type ->
                        type.isAnnotationPresent(Alternative.class) && !type.isAnnotationPresent(Priority.class))
                .toList();
    }

    /** Returns the classes that are injected into a field, or into parameters that the bean can assign to it. */
    public List<Class<?>> of(Class<?> bean, Field field) {
        TypeVariables variables = new TypeVariables(bean);
        Type type = variables.resolve(field.getGenericType());
        List<Annotation> qualifiers =
                Injections.qualifiers(container, List.of(field.getAnnotations()), field.getName());
        if (field.isAnnotationPresent(Inject.class) || !qualifiers.isEmpty()) {
            return resolve(type, qualifiers);
        }
        return initializers(bean).stream()
                .flatMap(initializer -> Stream.of(initializer.getParameters()))
                .flatMap(parameter -> {
                    Type given = variables.resolve(parameter.getParameterizedType());
                    return fits(given, type)
                            ? resolve(
                                    given,
                                    Injections.qualifiers(
                                            container, List.of(parameter.getAnnotations()), parameter.getName()))
                                    .stream()
                            : Stream.empty();
                })
                .toList();
    }

    /** Returns whether a field can hold an injected parameter, the bean that it looks up, or a collection of them. */
    private static boolean fits(Type parameter, Type field) {
        Class<?> given = TypeVariables.erasure(Injections.element(parameter));
        return TypeVariables.erasure(field).isAssignableFrom(given)
                || (field instanceof ParameterizedType generic
                        && Stream.of(generic.getActualTypeArguments())
                                .anyMatch(argument -> TypeVariables.erasure(argument) == given));
    }

    /**
     * Returns the constructors and methods that the container injects. A class's only constructor counts even without
     * {@code @Inject}, as in some containers.
     */
    private static List<Executable> initializers(Class<?> bean) {
        List<Constructor<?>> constructors = Stream.of(bean.getDeclaredConstructors())
                .filter(constructor -> !constructor.isSynthetic())
                .toList();
        List<Executable> all = new ArrayList<>(constructors);
        ClassMembers.hierarchy(bean).forEach(at -> all.addAll(List.of(at.getDeclaredMethods())));
        all.removeIf(each -> !each.isAnnotationPresent(Inject.class) && !constructors.equals(List.of(each)));
        return all;
    }

    private List<Class<?>> resolve(Type declared, List<Annotation> qualifiers) {
        Type type = Injections.element(declared);
        Class<?> wanted = TypeVariables.erasure(type);
        List<Bean<?>> beans = Injections.beans(container, type, qualifiers);
        // Return no classes if an alternative that a beans.xml selects could replace the beans that were found. This
        // bean manager may not see that alternative.
        if (selectedByArchive.stream()
                .anyMatch(other -> wanted.isAssignableFrom(other)
                        && beans.stream().noneMatch(bean -> bean.getBeanClass() == other))) {
            return List.of();
        }
        return beans.stream()
                .flatMap(bean -> classes(bean, wanted))
                .sorted(Comparator.comparing(Class::getName))
                .toList();
    }

    /**
     * Returns the classes that a bean can supply. A producer's bean class is only its declaring class, so the producer
     * is assumed to return one of the beans that it injects.
     */
    private Stream<Class<?>> classes(Bean<?> bean, Class<?> wanted) {
        if (bean.getBeanClass() != null && wanted.isAssignableFrom(bean.getBeanClass())) {
            return Stream.of(bean.getBeanClass());
        }
        return bean.getInjectionPoints().stream()
                .filter(point -> wanted.isAssignableFrom(TypeVariables.erasure(point.getType())))
                .flatMap(point -> Injections.beans(container, point.getType(), point.getQualifiers()).stream())
                .<Class<?>>map(Bean::getBeanClass)
                .filter(type -> type != null && wanted.isAssignableFrom(type));
    }
}
