package io.muster.cdi.extension;

import io.muster.cdi.extension.model.ClassMembers;
import io.muster.cdi.extension.model.Stereotypes;
import io.muster.cdi.extension.model.WriteAnnotations;
import jakarta.enterprise.inject.Vetoed;
import jakarta.enterprise.inject.spi.AnnotatedType;
import java.lang.reflect.Modifier;

/** Selects the classes that are not replicated, but extend a replicated class or have a write. */
final class BystanderFilter {
    private BystanderFilter() {}

    /** Returns whether a class must be checked after all replicated classes are known. */
    static boolean is(AnnotatedType<?> type) {
        Class<?> javaClass = type.getJavaClass();
        if (Stereotypes.isReplicated(javaClass)
                || type.isAnnotationPresent(Vetoed.class)
                || Modifier.isAbstract(javaClass.getModifiers())) {
            return false;
        }
        return ClassMembers.hierarchy(javaClass.getSuperclass()).anyMatch(Stereotypes::isReplicated)
                || WriteAnnotations.hasWriteMethod(type);
    }
}
