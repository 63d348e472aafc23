package io.muster.cdi.extension.model;

import io.muster.codec.type.TypeVariables;
import jakarta.enterprise.inject.AmbiguousResolutionException;
import jakarta.enterprise.inject.literal.NamedLiteral;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanContainer;
import jakarta.inject.Named;
import jakarta.inject.Provider;
import java.lang.annotation.Annotation;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/** Resolves injection points as the container does. */
public final class Injections {
    private Injections() {}

    /** Returns the {@code T} of {@code Instance<T>} and {@code Provider<T>}, and any other type itself. */
    public static Type element(Type type) {
        return type instanceof ParameterizedType generic && Provider.class.isAssignableFrom(TypeVariables.erasure(type))
                ? generic.getActualTypeArguments()[0]
                : type;
    }

    /** Returns the qualifiers among annotations. A {@code @Named} without a value gets the default name. */
    public static List<Annotation> qualifiers(BeanContainer container, Collection<Annotation> all, String defaultName) {
        return all.stream()
                .filter(each -> container.isQualifier(each.annotationType()))
                .map(each ->
                        each instanceof Named named && named.value().isEmpty() ? NamedLiteral.of(defaultName) : each)
                .toList();
    }

    /**
     * Returns the bean that an injection point resolves to. If several match, as they may for a lookup, returns all of
     * them. Returns none for an illegal type, which the container reports itself.
     */
    public static List<Bean<?>> beans(BeanContainer container, Type type, Collection<Annotation> qualifiers) {
        Set<Bean<?>> candidates = Set.of();
        try {
            candidates = container.getBeans(type, qualifiers.toArray(Annotation[]::new));
            return candidates.isEmpty() ? List.of() : List.of(container.resolve(candidates));
        } catch (AmbiguousResolutionException | IllegalArgumentException e) {
            return candidates.stream()
                    .sorted(Comparator.comparing(bean -> String.valueOf(bean.getBeanClass())))
                    .toList();
        }
    }
}
