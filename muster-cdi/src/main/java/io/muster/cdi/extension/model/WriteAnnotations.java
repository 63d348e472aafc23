package io.muster.cdi.extension.model;

import io.muster.cdi.Replicated;
import io.muster.cdi.Write;
import jakarta.enterprise.inject.spi.AnnotatedType;
import java.lang.reflect.AnnotatedElement;
import java.util.stream.Stream;

/** Finds the annotations that mark a method as a write: {@link Write} and {@link Replicated}. */
public final class WriteAnnotations {
    /** Caches the answer, because discovery asks for every class and the bytecode checks ask for every call. */
    private static final ClassValue<Boolean> HAS_REPLICATED_METHOD = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return declaresReplicatedMethod(type)
                    || (type.getSuperclass() != null && get(type.getSuperclass()))
                    || Stream.of(type.getInterfaces()).anyMatch(this::get);
        }
    };

    private WriteAnnotations() {}

    public static boolean isWrite(AnnotatedElement method) {
        return method.isAnnotationPresent(Write.class) || method.isAnnotationPresent(Replicated.class);
    }

    /**
     * Returns whether a class or one of its supertypes has a {@link Replicated} method. An overridden method counts, so
     * that an override without the annotation is reported instead of running locally.
     */
    public static boolean hasReplicatedMethod(Class<?> type) {
        return HAS_REPLICATED_METHOD.get(type);
    }

    /** Like {@link #hasReplicatedMethod(Class)}, but also sees annotations that another extension has added. */
    public static boolean hasReplicatedMethod(AnnotatedType<?> type) {
        return hasReplicatedMethod(type.getJavaClass())
                || type.getMethods().stream().anyMatch(method -> method.isAnnotationPresent(Replicated.class));
    }

    /** Returns whether a type declares or inherits a {@link Write} method. */
    public static boolean hasWriteMethod(AnnotatedType<?> type) {
        return type.getMethods().stream().anyMatch(method -> method.isAnnotationPresent(Write.class));
    }

    private static boolean declaresReplicatedMethod(Class<?> type) {
        try {
            return type.getClassLoader() != null
                    && Stream.of(type.getDeclaredMethods())
                            .anyMatch(method -> method.isAnnotationPresent(Replicated.class));
        } catch (LinkageError absent) {
            // A library's class may name a type that is not on the class path. It cannot be a bean then.
            return false;
        }
    }
}
