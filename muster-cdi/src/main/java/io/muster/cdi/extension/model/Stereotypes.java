package io.muster.cdi.extension.model;

import io.muster.Consistency;
import io.muster.MusterNode;
import io.muster.cdi.Replicated;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.util.AnnotationLiteral;
import java.lang.annotation.Annotation;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** Finds {@link Replicated} on a class: directly, through any number of stereotypes, or implied by a method. */
public final class Stereotypes {
    /** The annotation of a class that has {@link Replicated} on methods only. */
    private static final Replicated IMPLIED = new Defaults();

    private Stereotypes() {}

    public static boolean isReplicated(Class<?> type) {
        return !find(List.of(type.getAnnotations()), new HashSet<>()).isEmpty()
                || (mayBeBean(type) && WriteAnnotations.hasReplicatedMethod(type));
    }

    /** Returns the distinct annotations that apply to a type. Its own annotation overrides those of its stereotypes. */
    public static List<Replicated> replicated(AnnotatedType<?> type) {
        Set<Replicated> declared = find(type.getAnnotations(), new HashSet<>());
        return declared.isEmpty() && mayBeBean(type.getJavaClass()) && WriteAnnotations.hasReplicatedMethod(type)
                ? List.of(IMPLIED)
                : List.copyOf(declared);
    }

    /** Returns whether a class can be a bean. An interface or abstract class only passes its methods on. */
    private static boolean mayBeBean(Class<?> type) {
        return !Modifier.isAbstract(type.getModifiers()) && !type.isAnonymousClass();
    }

    /** Returns whether all attributes of an annotation have their default values. */
    public static boolean hasDefaults(Replicated annotation) {
        return IMPLIED.equals(annotation);
    }

    /** Returns the source text of an annotation, with {@code name} as its value. */
    public static String text(Replicated annotation, String name) {
        StringJoiner text = new StringJoiner(", ", "@Replicated(", ")").setEmptyValue("@Replicated");
        if (!name.isEmpty()) {
            text.add("value = \"" + name + "\"");
        }
        if (!annotation.group().equals(IMPLIED.group())) {
            text.add("group = \"" + annotation.group() + "\"");
        }
        if (annotation.read().length > 0) {
            text.add("read = Consistency." + annotation.read()[0]);
        }
        return text.toString();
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
        return Collections.unmodifiableSet(found);
    }

    private static final class Defaults extends AnnotationLiteral<Replicated> implements Replicated {
        private static final long serialVersionUID = 1L;

        @Override
        public String value() {
            return "";
        }

        @Override
        public String group() {
            return MusterNode.DEFAULT_GROUP;
        }

        @Override
        public Consistency[] read() {
            return new Consistency[0];
        }
    }
}
