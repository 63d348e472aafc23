package io.muster.service.workflow.internal;

import io.muster.Formerly;
import java.lang.invoke.MethodType;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Matches the class name that travels with a signal to the type that workflow code expects. */
final class SignalTypes {
    private static final Set<String> INTEGERS = Set.of("Byte", "Short", "Integer", "Long");
    private static final Set<String> FRACTIONS = Set.of("Float", "Double");

    private SignalTypes() {}

    /** Returns the original name of a renamed class, which older builds still expect, or null if it was not renamed. */
    static @Nullable String formerName(Class<?> type) {
        List<String> names = names(type);
        return names.size() == 1 ? null : names.getFirst();
    }

    private static List<String> names(Class<?> type) {
        Formerly formerly = type.getAnnotation(Formerly.class);
        Stream<String> former = formerly == null ? Stream.empty() : Stream.of(formerly.value());
        return Stream.concat(former, Stream.of(boxed(type).getSimpleName())).toList();
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /** Returns the expected class or a permitted subclass whose current or former name matches the signal's type. */
    static Optional<Class<?>> named(Payloads.Signal sent, Class<?> expected) {
        return variants(expected)
                .filter(variant -> names(variant).stream()
                        .anyMatch(name -> name.equals(sent.type()) || name.equals(sent.formerly())))
                .findFirst();
    }

    /** Returns whether a sent number may be read as the expected type if it fits, as {@code 5} for a {@code Long}. */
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
