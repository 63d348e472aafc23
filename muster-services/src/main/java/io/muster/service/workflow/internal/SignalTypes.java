package io.muster.service.workflow.internal;

import io.muster.Formerly;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Matches the class name that travels with a signal to the type that workflow code expects. */
final class SignalTypes {
    private static final Set<String> INTEGERS = Set.of("Byte", "Short", "Integer", "Long");
    private static final Set<String> FRACTIONS = Set.of("Float", "Double");

    private SignalTypes() {}

    /** Returns the name under which a class is sent. A renamed class keeps its first name, which older code knows. */
    static String sentAs(Class<?> type) {
        return names(type).getFirst();
    }

    private static List<String> names(Class<?> type) {
        Formerly formerly = type.getAnnotation(Formerly.class);
        Stream<String> former = formerly == null ? Stream.empty() : Stream.of(formerly.value());
        return Stream.concat(former, Stream.of(boxed(type).getSimpleName())).toList();
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Returns the expected class, or the variant of it, that has or once had a name. */
    static Optional<Class<?>> named(String sent, Class<?> expected) {
        return variants(expected)
                .filter(variant -> names(variant).contains(sent))
                .findFirst();
    }

    /** Returns whether both are numbers, so that the value decides: a literal {@code 5} is a valid {@code Long}. */
    static boolean convertible(String sent, Class<?> expected) {
        String wanted = boxed(expected).getSimpleName();
        return (INTEGERS.contains(sent) && (INTEGERS.contains(wanted) || FRACTIONS.contains(wanted)))
                || (FRACTIONS.contains(sent) && FRACTIONS.contains(wanted));
    }

    private static Stream<Class<?>> variants(Class<?> type) {
        return type.isSealed() && !type.isEnum()
                ? Stream.concat(
                        Stream.of(type.getPermittedSubclasses()).flatMap(SignalTypes::variants), Stream.of(type))
                : Stream.of(type);
    }
}
