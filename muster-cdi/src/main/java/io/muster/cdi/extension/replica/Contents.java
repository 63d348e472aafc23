package io.muster.cdi.extension.replica;

import io.muster.bytecode.Classes;
import io.muster.cdi.extension.model.ClassMembers;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The values in a small graph of objects, read by reflection and so independently of any codec. */
final class Contents {
    private static final int SIZE_MAX = 2_000;
    private static final int DEPTH_MAX = 64;
    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return ClassMembers.fields(type)
                    .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                    .filter(field -> !field.isSynthetic()
                            && !Classes.isOfJdk(field.getDeclaringClass())
                            && field.trySetAccessible())
                    .toList();
        }
    };

    /** A value or an object, and the field that holds it or its container. */
    record Part(String field, @Nullable Object value) {}

    /** The values in the order of the walk. An empty container has none, like null. */
    final List<Part> values = new ArrayList<>();

    /** The objects that hold the values. */
    final Set<Object> objects = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The objects by field. A copy need not share what two fields of the original share. */
    private final Map<String, Set<Object>> visited = new HashMap<>();

    private int size;

    /** Reads a graph, up to the limit of its size. */
    Contents(String field, @Nullable Object root) {
        try {
            add(new Part(field, root), 0);
        } catch (RuntimeException changedConcurrently) {
            size = SIZE_MAX + 1;
        }
    }

    boolean isWhole() {
        return size <= SIZE_MAX;
    }

    int size() {
        return size;
    }

    /** Returns the values that only one of two graphs has. */
    List<Part> differences(Contents other) {
        Set<Part> own = new HashSet<>(values);
        Set<Part> others = new HashSet<>(other.values);
        return Stream.concat(values.stream(), other.values.stream())
                .filter(part -> own.contains(part) != others.contains(part))
                .toList();
    }

    private void add(Part part, int depth) {
        Object value = part.value();
        size += depth > DEPTH_MAX ? SIZE_MAX : 1 + (value instanceof CharSequence text ? text.length() / 32 : 0);
        if (value == null || !isWhole()) {
            return;
        }
        if (value instanceof Enum || (Classes.isOfJdk(value.getClass()) && isScalar(value))) {
            // The text also captures a mutable value, such as an AtomicLong.
            values.add(new Part(part.field(), value instanceof Enum<?> constant ? constant.name() : value.toString()));
        } else if (visited.computeIfAbsent(part.field(), _ -> Collections.newSetFromMap(new IdentityHashMap<>()))
                .add(value)) {
            objects.add(value);
            parts(part.field(), value).forEach(inner -> add(inner, depth + 1));
        }
    }

    private static boolean isScalar(Object value) {
        return value instanceof CharSequence
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Character
                || value instanceof UUID
                || value instanceof Date
                || value instanceof TemporalAccessor
                || value instanceof TemporalAmount;
    }

    /** Returns the direct parts of an object, but no more than a small graph can have. */
    static List<Part> parts(String field, Object object) {
        Stream<? extends @Nullable Object> elements = switch (object) {
            case Collection<?> collection -> collection.stream();
            case Map<?, ?> map -> map.entrySet().stream().flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()));
            case Optional<?> optional -> optional.stream();
            case AtomicReference<?> reference -> Stream.ofNullable(reference.get());
            default ->
                object.getClass().isArray()
                        ? IntStream.range(0, Array.getLength(object)).mapToObj(i -> Array.get(object, i))
                        : null;
        };
        return elements != null
                ? elements.limit(SIZE_MAX).map(each -> new Part(field, each)).toList()
                : FIELDS.get(object.getClass()).stream()
                        .map(each -> part(each, object))
                        .toList();
    }

    private static Part part(Field field, Object object) {
        try {
            return new Part(field.getDeclaringClass().getSimpleName() + "." + field.getName(), field.get(object));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was accessible", e);
        }
    }
}
