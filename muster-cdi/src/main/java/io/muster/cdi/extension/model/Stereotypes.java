package io.muster.cdi.extension.model;

import io.muster.cdi.Replicated;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.spi.AnnotatedType;
import java.lang.annotation.Annotation;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Finds {@link Replicated} on a class, directly or through any number of stereotypes. */
public final class Stereotypes {
    private Stereotypes() {}

    public static boolean isReplicated(Class<?> type) {
        return !find(List.of(type.getAnnotations()), new HashSet<>()).isEmpty();
    }

    /** Returns the distinct annotations that apply to a type. Its own annotation overrides those of its stereotypes. */
    public static List<Replicated> replicated(AnnotatedType<?> type) {
        return List.copyOf(find(type.getAnnotations(), new HashSet<>()));
    }

    private static Set<Replicated> find(Collection<Annotation> annotations, Set<Class<?>> seen) {
        Set<Replicated> found = new LinkedHashSet<>();
        for (Annotation annotation : annotations) {
            if (annotation instanceof Replicated own) {
                return Set.of(own);
            }
        }
        for (Annotation annotation : annotations) {
            Class<? extends Annotation> type = annotation.annotationType();
            if (type.isAnnotationPresent(Stereotype.class) && seen.add(type)) {
                found.addAll(find(List.of(type.getAnnotations()), seen));
            }
        }
        return found;
    }
}
