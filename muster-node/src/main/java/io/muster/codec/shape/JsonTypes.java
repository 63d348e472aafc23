package io.muster.codec.shape;

import io.muster.StoredAsJson;
import io.muster.codec.type.CodecProblem;
import io.muster.codec.type.JsonLibraries;
import io.muster.codec.type.Resolved;
import io.muster.codec.type.SignaturePath;
import io.muster.codec.type.TypeVariables;
import io.muster.spi.JsonBinding;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The part of {@link ShapeBuilder} that decides which types are stored as JSON, and builds their shapes. */
final class JsonTypes {
    /** The class names configured in {@code muster.codec.json-types}. They apply to all nodes in this JVM. */
    private static final Set<String> CONFIGURED = ConcurrentHashMap.newKeySet();

    private final JsonLibraries libraries = new JsonLibraries();

    static void configure(Collection<String> classNames) {
        classNames.forEach(name -> CONFIGURED.add(name.replace('$', '.')));
    }

    static boolean covers(Class<?> type) {
        return type.isAnnotationPresent(StoredAsJson.class)
                || JsonLibraries.isTree(type)
                || CONFIGURED.contains(type.getName().replace('$', '.'));
    }

    Shape<Object> shape(Resolved resolved, SignaturePath place, ShapeBuilder builder) {
        Type type = typeOf(resolved);
        JsonMembers members = new JsonMembers(JsonLibraries.isTree(resolved.raw()) ? Object.class : type);
        String reason = resolved + " is stored as JSON, and ";
        try {
            JsonBinding binding = libraries.binding(resolved.raw(), members.usesJsonb());
            JsonBinding unlimited = libraries.unlimited(resolved.raw(), members.usesJsonb());
            if (binding != null && unlimited != null) {
                return new JsonShape(type, binding, unlimited, members);
            }
            reason += "the application has no JSON library";
        } catch (Exception | LinkageError e) {
            reason += "its JSON library does not start: " + e;
        }
        return builder.problem(
                CodecProblem.Kind.NOT_ENCODABLE,
                place,
                reason,
                "Add jackson-databind, or an implementation of JSON-B or JSON-P, or register a JsonBinding");
    }

    private static Type typeOf(Resolved type) {
        return type.raw().isArray() || type.arguments().isEmpty()
                ? type.raw()
                : new TypeVariables.Bound(
                        type.raw(),
                        type.raw().getDeclaringClass(),
                        type.arguments().stream().map(JsonTypes::typeOf).toList());
    }
}
