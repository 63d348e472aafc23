package io.muster.cdi.extension.lite;

import io.muster.cdi.Replicated;
import io.muster.cdi.extension.model.Addon;
import io.muster.cdi.extension.model.ClassMembers;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Stereotype;
import jakarta.enterprise.inject.build.compatible.spi.InjectionPointInfo;
import jakarta.enterprise.lang.model.AnnotationInfo;
import jakarta.enterprise.lang.model.AnnotationMember;
import jakarta.enterprise.lang.model.AnnotationTarget;
import jakarta.enterprise.lang.model.declarations.ClassInfo;
import jakarta.enterprise.lang.model.declarations.MethodInfo;
import jakarta.enterprise.lang.model.types.Type;
import jakarta.inject.Provider;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers the build extension's questions about classes that are not loaded. */
final class ClassModel {
    private static final String MUSTER = "io.muster.";

    private ClassModel() {}

    /** Returns the {@link Replicated} annotation of a class, its own or that of a stereotype. */
    static Optional<AnnotationInfo> replicated(ClassInfo type) {
        return replicated(type, new HashSet<>());
    }

    private static Optional<AnnotationInfo> replicated(ClassInfo type, Set<String> seen) {
        return Optional.ofNullable(type.annotation(Replicated.class))
                .or(() -> type.annotations().stream()
                        .filter(annotation -> seen.add(annotation.name()))
                        .flatMap(annotation -> declaration(annotation).stream())
                        .filter(declared -> declared.hasAnnotation(Stereotype.class))
                        .flatMap(stereotype -> replicated(stereotype, seen).stream())
                        .findFirst());
    }

    /** Returns whether a class or one of its supertypes has a {@link Replicated} method. */
    static boolean hasReplicatedMethod(ClassInfo type) {
        return any(
                type::methods,
                method -> method.hasAnnotation(Replicated.class) || method.hasAnnotation(ReplicatedMethod.class));
    }

    /** Tests each member by itself, so that one which cannot be resolved does not hide the others. */
    private static <T> boolean any(Supplier<@Nullable Collection<T>> members, Predicate<T> test) {
        return ClassModel.<Collection<T>>known(members).orElse(List.of()).stream()
                .anyMatch(each -> known(() -> test.test(each)).orElse(false));
    }

    private static Optional<ClassInfo> declaration(AnnotationInfo annotation) {
        return known(annotation::declaration);
    }

    /**
     * Returns the result of a lookup, or empty if it fails. A library's class may refer to an annotation or a supertype
     * that is not on the class path.
     */
    private static <T> Optional<T> known(Supplier<@Nullable T> lookup) {
        try {
            return Optional.ofNullable(lookup.get());
        } catch (RuntimeException absent) {
            return Optional.empty();
        }
    }

    static String text(AnnotationInfo annotation, String member, String unset) {
        return annotation.hasMember(member) ? annotation.member(member).asString() : unset;
    }

    /** Returns whether a class, its supertypes or their members have an annotation or a type of Muster. */
    static boolean usesMuster(ClassInfo type) {
        return known(() -> replicated(type).isPresent() || annotated(type)).orElse(false)
                || any(type::superInterfaces, ClassModel::mentions)
                || any(type::fields, field -> mentions(field.type()))
                || any(type::methods, ClassModel::usesMuster)
                || any(type::constructors, ClassModel::usesMuster);
    }

    /** Returns whether Quarkus schedules a method of a class. */
    static boolean isScheduledByQuarkus(ClassInfo type) {
        return any(
                type::methods,
                method -> method.hasAnnotation(annotation -> ClassMembers.isQuarkusSchedule(annotation.name())));
    }

    private static boolean usesMuster(MethodInfo method) {
        return annotated(method)
                || (method.hasAnnotation(Produces.class) && mentions(method.returnType()))
                || method.parameters().stream().anyMatch(parameter -> mentions(parameter.type()));
    }

    private static boolean annotated(AnnotationTarget target) {
        return target.hasAnnotation(annotation -> annotation.name().startsWith(MUSTER));
    }

    private static boolean mentions(Type type) {
        return type.isParameterizedType()
                ? mentions(type.asParameterizedType().genericClass())
                        || type.asParameterizedType().typeArguments().stream().anyMatch(ClassModel::mentions)
                : nameOf(type).startsWith(MUSTER);
    }

    static String nameOf(Type type) {
        if (type.isParameterizedType()) {
            return nameOf(type.asParameterizedType().genericClass());
        }
        return type.isClass() ? known(() -> type.asClass().declaration().name()).orElse("") : "";
    }

    /** Returns the name and the type of the collection or topic that an injection point names with a qualifier. */
    static Optional<Map.Entry<String, Type>> collection(InjectionPointInfo point, Class<?> naming, Addon addon) {
        boolean lookup =
                List.of(Instance.class.getName(), Provider.class.getName()).contains(nameOf(point.type()));
        Type type = lookup && point.type().isParameterizedType()
                ? point.type().asParameterizedType().typeArguments().getFirst()
                : point.type();
        if (addon.namedType(nameOf(type)).isEmpty()) {
            return Optional.empty();
        }
        return point.qualifiers().stream()
                .filter(qualifier -> qualifier.name().equals(naming.getName()))
                .map(named -> text(named, AnnotationMember.VALUE, ""))
                .map(name -> name.isEmpty() && point.declaration().isField()
                        ? point.declaration().asField().name()
                        : name)
                .map(name -> Map.entry(name, type))
                .findFirst();
    }
}
