package io.muster.codec.shape;

import io.muster.Sensitive;
import io.muster.codec.type.MemberAccess;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The constructor that takes all fields of a class.
 *
 * @param fields for each parameter, the field that it stands for
 */
record MatchingConstructor(Constructor<?> constructor, List<Field> fields) {
    /**
     * Returns a constructor that takes exactly the given fields, or null. The choice among several is deterministic.
     */
    static @Nullable MatchingConstructor find(Class<?> type, List<Field> fields) {
        return Stream.of(type.getDeclaredConstructors())
                .filter(constructor -> !constructor.isSynthetic() && constructor.getParameterCount() == fields.size())
                .sorted(Comparator.comparing(Constructor::toString))
                .map(constructor -> match(constructor, fields))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * Assigns a field to each constructor parameter, or returns null if that fails. Parameters match by name if the
     * class file has names, and otherwise by type in declaration order.
     */
    private static @Nullable MatchingConstructor match(Constructor<?> constructor, List<Field> fields) {
        List<Field> left = new ArrayList<>(fields);
        Parameter[] parameters = constructor.getParameters();
        Map<Integer, Field> matched = new TreeMap<>();
        for (boolean byName : new boolean[] {true, false}) {
            for (int i = 0; i < parameters.length; i++) {
                for (int f = 0; f < left.size() && !matched.containsKey(i); f++) {
                    if (fits(parameters[i], left.get(f), byName)) {
                        matched.put(i, left.remove(f));
                    }
                }
            }
        }
        return left.isEmpty() ? new MatchingConstructor(constructor, List.copyOf(matched.values())) : null;
    }

    private static boolean fits(Parameter parameter, Field field, boolean byName) {
        return byName
                ? parameter.getType().isAssignableFrom(field.getType())
                        && (parameter.getName().equals(field.getName())
                                || JsonMembers.givenName(parameter).equals(field.getName()))
                : parameter.getType() == field.getType();
    }

    boolean isSensitive(Field field) {
        return field.isAnnotationPresent(Sensitive.class)
                || constructor.getParameters()[fields.indexOf(field)].isAnnotationPresent(Sensitive.class);
    }

    /**
     * Returns a factory that calls this constructor, given the field values in the order of {@code order}. If the
     * constructor changes a value, the factory sets the field back, so that decoding never alters the data.
     */
    MemberAccess.Factory factory(List<Field> order) {
        MemberAccess.Factory make = MemberAccess.factory(constructor);
        int[] sources = fields.stream().mapToInt(order::indexOf).toArray();
        List<MemberAccess.Getter> getters =
                order.stream().map(MemberAccess::getter).toList();
        List<MemberAccess.Setter> setters =
                order.stream().map(MemberAccess::setter).toList();
        return values -> {
            @Nullable Object[] arguments = new @Nullable Object[sources.length];
            for (int i = 0; i < sources.length; i++) {
                arguments[i] = values[sources[i]];
            }
            Object made = make.make(arguments);
            for (int i = 0; i < values.length; i++) {
                if (!Objects.deepEquals(getters.get(i).get(made), values[i])) {
                    setters.get(i).set(made, values[i]);
                }
            }
            return made;
        };
    }
}
