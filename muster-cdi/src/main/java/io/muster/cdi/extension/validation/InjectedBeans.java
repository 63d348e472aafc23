package io.muster.cdi.extension.validation;

import io.muster.codec.TypeVariables;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import jakarta.inject.Provider;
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
import java.util.Set;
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
        if (field.isAnnotationPresent(Inject.class) || qualifiers(field.getAnnotations(), "").length > 0) {
            return resolve(type, qualifiers(field.getAnnotations(), field.getName()));
        }
        return initializers(bean).stream()
                .flatMap(initializer -> Stream.of(initializer.getParameters()))
                .flatMap(parameter -> {
                    Type given = variables.resolve(parameter.getParameterizedType());
                    return fits(given, type)
                            ? resolve(given, qualifiers(parameter.getAnnotations(), parameter.getName())).stream()
                            : Stream.empty();
                })
                .toList();
    }

    /** A constructor may also store what it has looked up, or collect it. */
    private static boolean fits(Type parameter, Type field) {
        Class<?> given = TypeVariables.erasure(element(parameter));
        return TypeVariables.erasure(field).isAssignableFrom(given)
                || (field instanceof ParameterizedType generic
                        && Stream.of(generic.getActualTypeArguments())
                                .anyMatch(argument -> TypeVariables.erasure(argument) == given));
    }

    private static Type element(Type type) {
        return type instanceof ParameterizedType generic && Provider.class.isAssignableFrom(TypeVariables.erasure(type))
                ? generic.getActualTypeArguments()[0]
                : type;
    }

    /** Some containers inject the only constructor of a class without {@code @Inject}. */
    private static List<Executable> initializers(Class<?> bean) {
        List<Constructor<?>> constructors = Stream.of(bean.getDeclaredConstructors())
                .filter(constructor -> !constructor.isSynthetic())
                .toList();
        List<Executable> all = new ArrayList<>(constructors);
        for (Class<?> at = bean; at != null; at = at.getSuperclass()) {
            all.addAll(List.of(at.getDeclaredMethods()));
        }
        all.removeIf(each -> !each.isAnnotationPresent(Inject.class) && !constructors.equals(List.of(each)));
        return all;
    }

    private Annotation[] qualifiers(Annotation[] annotations, String defaultName) {
        return Stream.of(annotations)
                .filter(annotation -> container.isQualifier(annotation.annotationType()))
                .map(annotation ->
                        annotation instanceof Named named && named.value().isEmpty()
                                ? NamedLiteral.of(defaultName)
                                : annotation)
                .toArray(Annotation[]::new);
    }

    private List<Class<?>> resolve(Type declared, Annotation[] qualifiers) {
        Type type = element(declared);
        Class<?> wanted = TypeVariables.erasure(type);
        Collection<Bean<?>> beans;
        try {
            beans = select(container.getBeans(type, qualifiers));
        } catch (IllegalArgumentException illegalType) {
            // The container reports the injection point itself.
            return List.of();
        }
        // An alternative that a beans.xml selects may be invisible from here, and yet replace the beans that were
        // found.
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

    /** A lookup may have several candidates, and the code can use each of them. */
    private Collection<Bean<?>> select(Set<Bean<?>> candidates) {
        try {
            return candidates.isEmpty() ? candidates : List.of(container.resolve(candidates));
        } catch (AmbiguousResolutionException several) {
            return candidates;
        }
    }

    /** The class of a producer is that of its declaring bean. It may return one of the beans that it receives. */
    private Stream<Class<?>> classes(Bean<?> bean, Class<?> wanted) {
        if (bean.getBeanClass() != null && wanted.isAssignableFrom(bean.getBeanClass())) {
            return Stream.of(bean.getBeanClass());
        }
        return bean.getInjectionPoints().stream()
                .filter(point -> wanted.isAssignableFrom(TypeVariables.erasure(point.getType())))
                .flatMap(point ->
                        select(container.getBeans(
                                        point.getType(), point.getQualifiers().toArray(Annotation[]::new)))
                                .stream())
                .<Class<?>>map(Bean::getBeanClass)
                .filter(type -> type != null && wanted.isAssignableFrom(type));
    }
}
