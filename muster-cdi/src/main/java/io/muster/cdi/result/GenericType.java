package io.muster.cdi.result;

import io.muster.bytecode.Classes;
import io.muster.codec.type.TypeVariables;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converts a generic type to a text, and back. */
public final class GenericType {
    private GenericType() {}

    /**
     * Returns each class name of a type with its number of arguments, in prefix order. Wildcards become their bounds.
     */
    public static String encode(Type type) {
        if (type instanceof WildcardType wildcard) {
            return encode(wildcard.getUpperBounds()[0]);
        }
        Type[] parts = type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
        return TypeVariables.erasure(type).getName() + " " + parts.length
                + Stream.of(parts).map(part -> " " + encode(part)).collect(Collectors.joining());
    }

    /** Reverses {@link #encode}. A class that the loader of {@code user} lacks becomes {@code Object}. */
    public static Type decode(String text, Class<?> user) {
        return next(List.of(text.split(" ", -1)).iterator(), user);
    }

    private static Type next(Iterator<String> words, Class<?> user) {
        Class<?> type = Classes.load(words.next(), user).orElse(Object.class);
        List<Type> parts = new ArrayList<>();
        for (int left = Integer.parseInt(words.next()); left > 0; left--) {
            parts.add(next(words, user));
        }
        return parts.isEmpty() || parts.size() != type.getTypeParameters().length
                ? type
                : new TypeVariables.Bound(type, type.getDeclaringClass(), parts);
    }
}
