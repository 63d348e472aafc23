package io.muster.service.internal;

import io.muster.Formerly;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The names under which the types of users' values are stored. */
public final class TypeNames {
    private TypeNames() {}

    /** Returns the name of a type. Packages do not count, and a renamed class keeps its first former name. */
    public static String of(Type type) {
        return switch (type) {
            case Class<?> plain -> {
                Formerly formerly = plain.getAnnotation(Formerly.class);
                yield formerly == null || formerly.value().length == 0 ? plain.getSimpleName() : formerly.value()[0];
            }
            case ParameterizedType generic ->
                Stream.of(generic.getActualTypeArguments())
                        .map(TypeNames::of)
                        .collect(Collectors.joining(",", of(generic.getRawType()) + "<", ">"));
            case GenericArrayType array -> of(array.getGenericComponentType()) + "[]";
            default -> throw new IllegalArgumentException("'" + type + "' is not a concrete type. Name a class");
        };
    }
}
