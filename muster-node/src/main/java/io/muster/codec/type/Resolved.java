package io.muster.codec.type;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A fully resolved generic type: a class with its type arguments, or an array with its element type.
 *
 * <p>It is the lookup key for codecs, because different implementations of {@link ParameterizedType} need not be equal.
 */
public record Resolved(Class<?> raw, List<Resolved> arguments) {
    /** The maximum nesting of type arguments. A recursive generic class could otherwise expand infinitely. */
    private static final int NESTING_MAX = 16;

    /** Stands for a wildcard without an upper bound. It has no codec, so no stored member may have this type. */
    public static final Resolved WILDCARD = new Resolved(WildcardType.class, List.of());

    /** Thrown when a type cannot be fully resolved. The codec catches it and reports a problem. */
    public static final class OpenTypeException extends Exception {
        private static final long serialVersionUID = 1L;

        OpenTypeException(String message) {
            super(message);
        }
    }

    /** Resolves a type. {@code scope} gives the values of its type variables. */
    public static Resolved of(Type type, Map<TypeVariable<?>, Resolved> scope) throws OpenTypeException {
        Resolved resolved = switch (type) {
            case Class<?> plain -> ofClass(plain, scope);
            case ParameterizedType generic -> ofGeneric(generic, scope);
            case GenericArrayType array -> ofArray(of(array.getGenericComponentType(), scope));
            case TypeVariable<?> variable -> {
                Resolved bound = scope.get(variable);
                yield bound != null ? bound : ofBound(variable, scope);
            }
            case WildcardType wildcard -> ofWildcard(wildcard, scope);
            default -> throw new OpenTypeException("unknown kind of type " + type);
        };
        if (resolved.nesting() > NESTING_MAX) {
            throw new OpenTypeException("type arguments expand infinitely");
        }
        return resolved;
    }

    /** Resolves a type like {@link #of}, but gives {@link #WILDCARD} for a wildcard that can be any type. */
    public static Resolved withWildcards(Type type, Map<TypeVariable<?>, Resolved> scope) throws OpenTypeException {
        return switch (type) {
            case WildcardType any when any.getUpperBounds()[0] == Object.class -> WILDCARD;
            case WildcardType bounded -> withWildcards(bounded.getUpperBounds()[0], scope);
            case GenericArrayType array -> ofArray(withWildcards(array.getGenericComponentType(), scope));
            case ParameterizedType generic -> {
                List<Resolved> arguments = new ArrayList<>();
                for (Type argument : generic.getActualTypeArguments()) {
                    arguments.add(withWildcards(argument, scope));
                }
                yield new Resolved((Class<?>) generic.getRawType(), List.copyOf(arguments));
            }
            default -> of(type, scope);
        };
    }

    /** Returns whether this type is or contains {@link #WILDCARD}. */
    public boolean hasWildcard() {
        return equals(WILDCARD) || arguments.stream().anyMatch(Resolved::hasWildcard);
    }

    /** Returns the erasure of a type, with {@code Object} for each of its type arguments. */
    public static Resolved erased(Type type) {
        return switch (type) {
            case Class<?> array when array.isArray() -> ofArray(erased(array.getComponentType()));
            case Class<?> plain ->
                new Resolved(
                        plain,
                        Collections.nCopies(plain.getTypeParameters().length, new Resolved(Object.class, List.of())));
            case ParameterizedType generic -> erased(generic.getRawType());
            case GenericArrayType array -> ofArray(erased(array.getGenericComponentType()));
            default -> erased(Object.class);
        };
    }

    private static Resolved ofClass(Class<?> type, Map<TypeVariable<?>, Resolved> scope) throws OpenTypeException {
        if (type.isArray()) {
            return new Resolved(type, List.of(of(type.getComponentType(), scope)));
        }
        if (type.getTypeParameters().length > 0) {
            throw new OpenTypeException("raw type " + type.getSimpleName());
        }
        return new Resolved(type, List.of());
    }

    private static Resolved ofGeneric(ParameterizedType type, Map<TypeVariable<?>, Resolved> scope)
            throws OpenTypeException {
        List<Resolved> arguments = new ArrayList<>();
        for (Type argument : type.getActualTypeArguments()) {
            arguments.add(of(argument, scope));
        }
        return new Resolved((Class<?>) type.getRawType(), List.copyOf(arguments));
    }

    private static Resolved ofArray(Resolved element) {
        return new Resolved(element.raw().arrayType(), List.of(element));
    }

    /** Resolves the {@code S} of a method's {@code <S extends Task>} like the wildcard {@code ? extends Task}. */
    private static Resolved ofBound(TypeVariable<?> variable, Map<TypeVariable<?>, Resolved> scope)
            throws OpenTypeException {
        Type[] bounds = variable.getBounds();
        if (variable.getGenericDeclaration() instanceof Method
                && bounds.length == 1
                && bounds[0] instanceof Class<?> upper
                && !UnsupportedTypes.isPlatform(upper)) {
            return ofClass(upper, scope);
        }
        throw new OpenTypeException("type variable " + variable + " can be any type");
    }

    private static Resolved ofWildcard(WildcardType type, Map<TypeVariable<?>, Resolved> scope)
            throws OpenTypeException {
        Type upper = type.getUpperBounds()[0];
        if (type.getLowerBounds().length > 0 || upper == Object.class) {
            throw new OpenTypeException("wildcard " + print(type) + " can be any type");
        }
        return of(upper, scope);
    }

    private int nesting() {
        int deepest = 0;
        for (Resolved argument : arguments) {
            deepest = Math.max(deepest, argument.nesting());
        }
        return deepest + 1;
    }

    /** Returns a map from each type variable of this generic class to its actual type argument. */
    public Map<TypeVariable<?>, Resolved> scope() {
        Map<TypeVariable<?>, Resolved> scope = new HashMap<>();
        TypeVariable<?>[] variables = raw.getTypeParameters();
        for (int i = 0; i < variables.length && i < arguments.size(); i++) {
            scope.put(variables[i], arguments.get(i));
        }
        return scope;
    }

    /** Returns the resolved superclass, or null if there is none. */
    public @Nullable Resolved superclass() throws OpenTypeException {
        Type parent = raw.getGenericSuperclass();
        return parent == null ? null : of(parent, scope());
    }

    /** Resolves a permitted subclass of this sealed type, deriving its type arguments from those of this type. */
    public Resolved permitted(Class<?> subclass) throws OpenTypeException {
        TypeVariable<?>[] variables = subclass.getTypeParameters();
        if (variables.length == 0) {
            return new Resolved(subclass, List.of());
        }
        Map<TypeVariable<?>, Resolved> bound = new HashMap<>();
        List<Type> parents = new ArrayList<>(List.of(subclass.getGenericInterfaces()));
        parents.add(subclass.getGenericSuperclass());
        for (Type parent : parents) {
            if (parent instanceof ParameterizedType generic && generic.getRawType() == raw) {
                Type[] actual = generic.getActualTypeArguments();
                for (int i = 0; i < actual.length; i++) {
                    if (actual[i] instanceof TypeVariable<?> variable) {
                        bound.put(variable, arguments.get(i));
                    }
                }
            }
        }
        List<Resolved> closed = new ArrayList<>();
        for (TypeVariable<?> variable : variables) {
            closed.add(of(variable, bound));
        }
        return new Resolved(subclass, List.copyOf(closed));
    }

    @Override
    public String toString() {
        if (raw.isArray()) {
            return arguments.get(0) + "[]";
        }
        return (equals(WILDCARD) ? "?" : raw.getSimpleName())
                + (arguments.isEmpty()
                        ? ""
                        : arguments.stream().map(Resolved::toString).collect(Collectors.joining(", ", "<", ">")));
    }

    /** Formats a type as in source code, without package names. */
    public static String print(Type type) {
        return switch (type) {
            case Class<?> plain -> plain.getSimpleName();
            case ParameterizedType generic ->
                print(generic.getRawType())
                        + List.of(generic.getActualTypeArguments()).stream()
                                .map(Resolved::print)
                                .collect(Collectors.joining(", ", "<", ">"));
            case GenericArrayType array -> print(array.getGenericComponentType()) + "[]";
            case WildcardType wildcard -> {
                if (wildcard.getLowerBounds().length > 0) {
                    yield "? super " + print(wildcard.getLowerBounds()[0]);
                }
                Type upper = wildcard.getUpperBounds()[0];
                yield upper == Object.class ? "?" : "? extends " + print(upper);
            }
            default -> type.getTypeName();
        };
    }
}
