package io.muster.codec.shape;

import io.muster.codec.type.JsonLibraries;
import io.muster.codec.type.UnsupportedTypes;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The declared Java type at one position in the JSON tree of a value. It tells whether the order of the elements or
 * members at that position is significant.
 *
 * @param type the declared class, or null if the JSON at this position corresponds to no known field
 * @param arguments the type arguments of that class
 */
record JsonPosition(JsonMembers members, @Nullable Class<?> type, List<JsonPosition> arguments) {

    /** Returns the position of a whole value. */
    static JsonPosition of(JsonMembers members, Type type) {
        return resolve(members, type, Map.of());
    }

    private static JsonPosition resolve(JsonMembers members, Type type, Map<Type, JsonPosition> variables) {
        return switch (type) {
            case Class<?> array
            when array.isArray() ->
                new JsonPosition(members, List.class, List.of(resolve(members, array.getComponentType(), variables)));
            case GenericArrayType array ->
                new JsonPosition(
                        members, List.class, List.of(resolve(members, array.getGenericComponentType(), variables)));
            case Class<?> plain -> new JsonPosition(members, plain, List.of());
            case ParameterizedType generic
            when generic.getRawType() == Optional.class ->
                resolve(members, generic.getActualTypeArguments()[0], variables);
            case ParameterizedType generic ->
                new JsonPosition(
                        members,
                        (Class<?>) generic.getRawType(),
                        Stream.of(generic.getActualTypeArguments())
                                .map(each -> resolve(members, each, variables))
                                .toList());
            case WildcardType wildcard -> resolve(members, wildcard.getUpperBounds()[0], variables);
            default -> variables.getOrDefault(type, new JsonPosition(members, null, List.of()));
        };
    }

    /** Returns whether the library chooses the classes from the JSON text alone. */
    boolean isUntyped() {
        return type != null && (type == Object.class || type == Number.class || JsonLibraries.isTree(type));
    }

    /** Returns whether a JSON array at this position may be an unordered set: its type is one, or is unknown. */
    boolean mayBeSet() {
        return type == null || type == Set.class || type == HashSet.class;
    }

    /** Returns whether the declared type promises the order of an object's members. */
    boolean ordersMembers() {
        return type != null && (type == SequencedMap.class || LinkedHashMap.class.isAssignableFrom(type));
    }

    /** Returns the position of the elements of an array. */
    JsonPosition element() {
        return type != null && Collection.class.isAssignableFrom(type) ? argument(1) : below();
    }

    /** Returns the position of a member of an object. */
    JsonPosition member(String name) {
        if (type == null || isUntyped()) {
            return this;
        }
        if (Map.class.isAssignableFrom(type)) {
            return argument(2);
        }
        List<JsonPosition> found =
                members.fields(type, name).stream().map(this::of).distinct().toList();
        if (found.isEmpty()) {
            // The member comes from a getter without a field, or from a map that collects extra members.
            return members.hasExtraMembers(type) ? untyped() : below();
        }
        return found.size() == 1 ? found.getFirst() : below();
    }

    private JsonPosition of(Field field) {
        Map<Type, JsonPosition> variables = new HashMap<>();
        if (field.getDeclaringClass() == type) {
            TypeVariable<?>[] declared = field.getDeclaringClass().getTypeParameters();
            for (int i = 0; i < Math.min(declared.length, arguments.size()); i++) {
                variables.put(declared[i], arguments.get(i));
            }
        }
        JsonPosition position = resolve(members, field.getGenericType(), variables);
        for (Annotation annotation : field.getAnnotations()) {
            if (annotation.annotationType().getSimpleName().equals("JsonDeserialize")
                    && JsonMembers.attribute(annotation, "as") instanceof Class<?> created
                    && created != Void.class) {
                return new JsonPosition(members, created, position.arguments);
            }
        }
        return position;
    }

    /** Returns the position of a container's last type argument, if it has the expected {@code count} of them. */
    private JsonPosition argument(int count) {
        if (arguments.size() == count) {
            return arguments.getLast();
        }
        return type != null && UnsupportedTypes.isPlatform(type) ? untyped() : below();
    }

    private JsonPosition untyped() {
        return new JsonPosition(members, Object.class, List.of());
    }

    private JsonPosition below() {
        return isUntyped() ? this : new JsonPosition(members, null, List.of());
    }
}
