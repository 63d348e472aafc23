package io.muster.release;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A transient field that reads fill and writes invalidate. A replica that loads a snapshot skips those writes, so the
 * field must then be reset to its initial value.
 */
public final class CacheField {
    private final Field field;
    private final Object instance;
    private final @Nullable Object first;
    private final Map<Object, Object> entries = new LinkedHashMap<>();
    private final List<Object> elements = new ArrayList<>();

    /** Records the value that the field has after the initialization of its bean. */
    public CacheField(Field field, Object instance) {
        this.field = field;
        this.instance = instance;
        try {
            field.setAccessible(true);
            this.first = field.get(instance);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " cannot be read", e);
        }
        if (first instanceof Map<?, ?> map) {
            entries.putAll(map);
        } else if (first instanceof Collection<?> collection) {
            elements.addAll(collection);
        }
    }

    /** Returns a record of the value that the field has now. */
    CacheField current() {
        return new CacheField(field, instance);
    }

    /** Returns whether {@link #reset} undoes every change that is possible through the field. */
    boolean isResettable() {
        return first == null
                || field.getType().isPrimitive()
                || first instanceof String
                || first instanceof Map
                || first instanceof Collection;
    }

    /**
     * Restores the recorded value and content. An unchanged container is left alone, because it may be unmodifiable.
     */
    @SuppressWarnings("unchecked") // the containers get their own content back
    public void reset() {
        if (first instanceof Map<?, ?> map && !entries.equals(map)) {
            map.clear();
            ((Map<Object, Object>) map).putAll(entries);
        } else if (first instanceof Collection<?> collection && !elements.equals(new ArrayList<>(collection))) {
            collection.clear();
            ((Collection<Object>) collection).addAll(elements);
        }
        if (!Modifier.isFinal(field.getModifiers())) {
            try {
                field.set(instance, first);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(field + " cannot be set", e);
            }
        }
    }
}
