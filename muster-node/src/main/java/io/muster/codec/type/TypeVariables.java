package io.muster.codec.type;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The types that a class gives to the type variables of its superclasses and interfaces. With them, an inherited
 * {@code T put(T value)} gets a codec for the real type.
 */
public final class TypeVariables {
    private final Map<TypeVariable<?>, Type> bound = new HashMap<>();

    /** Collects the type arguments that a class or interface passes to its supertypes. */
    public TypeVariables(Class<?> type) {
        bindParents(type);
    }

    private void bindParents(Class<?> type) {
        Stream.concat(Stream.ofNullable(type.getGenericSuperclass()), Stream.of(type.getGenericInterfaces()))
                .forEach(parent -> {
                    Class<?> raw = erasure(parent);
                    if (parent instanceof ParameterizedType generic) {
                        Type[] arguments = resolve(generic.getActualTypeArguments());
                        for (int i = 0; i < arguments.length; i++) {
                            bound.putIfAbsent(raw.getTypeParameters()[i], arguments[i]);
                        }
                    }
                    bindParents(raw);
                });
    }

    /** {@return the class to which a type is erased} */
    public static Class<?> erasure(Type type) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> erasure(generic.getRawType());
            case GenericArrayType array ->
                erasure(array.getGenericComponentType()).arrayType();
            case TypeVariable<?> variable -> erasure(variable.getBounds()[0]);
            case WildcardType wildcard -> erasure(wildcard.getUpperBounds()[0]);
            default -> Object.class;
        };
    }

    /** Applies {@link #resolve(Type)} to each type. */
    public Type[] resolve(Type[] types) {
        return Arrays.stream(types).map(this::resolve).toArray(Type[]::new);
    }

    /** Replaces the known type variables in a type with their arguments. Unknown variables are left unchanged. */
    public Type resolve(Type type) {
        if (type instanceof TypeVariable<?> variable) {
            return bound.getOrDefault(variable, variable);
        }
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = resolve(generic.getActualTypeArguments());
            return Arrays.equals(arguments, generic.getActualTypeArguments())
                    ? type
                    : new Bound(generic.getRawType(), generic.getOwnerType(), List.of(arguments));
        }
        if (type instanceof WildcardType wildcard && wildcard.getLowerBounds().length == 0) {
            // The codec treats "? extends X" as X.
            Type upper = resolve(wildcard.getUpperBounds()[0]);
            return upper.equals(wildcard.getUpperBounds()[0]) ? type : upper;
        }
        if (type instanceof GenericArrayType array) {
            Type component = resolve(array.getGenericComponentType());
            return component instanceof Class<?> known ? known.arrayType() : new BoundArray(component);
        }
        return type;
    }

    private record BoundArray(Type component) implements GenericArrayType {
        @Override
        public Type getGenericComponentType() {
            return component;
        }
    }

    /** A generic type with its type arguments, which equals the JDK's form of the same type. */
    public record Bound(Type raw, @Nullable Type owner, List<Type> arguments) implements ParameterizedType {
        @Override
        public Type[] getActualTypeArguments() {
            return arguments.toArray(Type[]::new);
        }

        @Override
        public Type getRawType() {
            return raw;
        }

        @Override
        public @Nullable Type getOwnerType() {
            return owner;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof ParameterizedType type
                    && raw.equals(type.getRawType())
                    && arguments.equals(List.of(type.getActualTypeArguments()));
        }

        @Override
        public int hashCode() {
            return arguments.hashCode() ^ Objects.hashCode(owner) ^ raw.hashCode();
        }

        @Override
        public String toString() {
            return arguments.stream()
                    .map(Type::getTypeName)
                    .collect(Collectors.joining(", ", raw.getTypeName() + "<", ">"));
        }
    }
}
