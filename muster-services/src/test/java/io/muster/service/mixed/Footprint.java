package io.muster.service.mixed;

import io.muster.service.Services;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Counts the entries of all maps and collections that a node and its services can reach, such as tables of peers. */
final class Footprint {
    private final Map<String, Long> entries = new TreeMap<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final ArrayDeque<Object> open = new ArrayDeque<>();

    private Footprint() {}

    /** Returns the number of entries by the field that holds them. */
    static Map<String, Long> of(Services services) {
        Footprint footprint = new Footprint();
        footprint.add("", services);
        // The simulator wraps the node, and is not searched otherwise.
        footprint.open.add(services.node());
        while (!footprint.open.isEmpty()) {
            footprint.search(footprint.open.remove());
        }
        return footprint.entries;
    }

    private void search(Object owner) {
        for (Class<?> type = owner.getClass(); type.getName().startsWith("io.muster."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    try {
                        add(type.getSimpleName() + "." + field.getName(), field.get(owner));
                    } catch (IllegalAccessException e) {
                        throw new LinkageError(field + " cannot be read", e);
                    }
                }
            }
        }
    }

    private void add(String field, @Nullable Object value) {
        if (value == null || !seen.add(value)) {
            return;
        }
        String type = value.getClass().getName();
        if (type.startsWith("io.muster.")) {
            if (!type.startsWith("io.muster.testing.")) {
                open.add(value);
            }
        } else if (value instanceof Map<?, ?> map) {
            addAll(field, map.values());
        } else if (value instanceof Collection<?> collection) {
            addAll(field, collection);
        } else if (value instanceof Object[] array) {
            Arrays.stream(array).forEach(each -> add(field, each));
        } else if (value instanceof AtomicReference<?> reference) {
            add(field, reference.get());
        }
    }

    private void addAll(String field, Collection<?> values) {
        entries.merge(field, (long) values.size(), Long::sum);
        values.forEach(each -> add(field, each));
    }
}
