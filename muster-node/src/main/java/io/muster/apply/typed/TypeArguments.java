package io.muster.apply.typed;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.HashMap;
import java.util.Map;

/** Resolves the type arguments that a class passes, directly or through its supertypes, to an interface. */
final class TypeArguments {
    private static final Type[] ERASED = new Type[0];

    private TypeArguments() {}

    /**
     * Returns the type arguments with which {@code type} implements the generic interface {@code wanted}, or an empty
     * array if any of them cannot be resolved.
     */
    static Type[] of(Class<?> type, Class<?> wanted) {
        return search(type, wanted, new HashMap<>());
    }

    private static Type[] search(Type type, Class<?> wanted, Map<TypeVariable<?>, Type> known) {
        Class<?> raw;
        Map<TypeVariable<?>, Type> here = new HashMap<>();
        if (type instanceof ParameterizedType parameterized) {
            raw = (Class<?>) parameterized.getRawType();
            Type[] arguments = resolved(parameterized.getActualTypeArguments(), known);
            if (raw == wanted) {
                return complete(arguments) ? arguments : ERASED;
            }
            for (int i = 0; i < arguments.length; i++) {
                here.put(raw.getTypeParameters()[i], arguments[i]);
            }
        } else if (type instanceof Class<?> plain) {
            raw = plain;
        } else {
            return ERASED;
        }
        for (Type parent : raw.getGenericInterfaces()) {
            Type[] found = search(parent, wanted, here);
            if (found.length > 0) {
                return found;
            }
        }
        Type parent = raw.getGenericSuperclass();
        return parent == null ? ERASED : search(parent, wanted, here);
    }

    private static Type[] resolved(Type[] arguments, Map<TypeVariable<?>, Type> known) {
        Type[] resolved = arguments.clone();
        for (int i = 0; i < resolved.length; i++) {
            if (resolved[i] instanceof TypeVariable<?> variable) {
                resolved[i] = known.getOrDefault(variable, variable);
            }
        }
        return resolved;
    }

    private static boolean complete(Type[] arguments) {
        for (Type argument : arguments) {
            if (argument instanceof TypeVariable<?>) {
                return false;
            }
        }
        return true;
    }
}
