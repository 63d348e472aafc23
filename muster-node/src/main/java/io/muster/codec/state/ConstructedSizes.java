package io.muster.codec.state;

import io.muster.codec.type.Losses;
import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The lengths of the final arrays, and the enum constants among the keys of the maps, that a constructor has given the
 * fields of a state. A stored value replaces them. After an enum has gained a constant, the code would then index the
 * array wrongly, or miss an entry that it relies on.
 */
final class ConstructedSizes {
    private final Map<StateField, Integer> lengths = new LinkedHashMap<>();
    private final Map<StateField, List<Enum<?>>> constants = new LinkedHashMap<>();

    /** Records the fields of a newly constructed object. */
    ConstructedSizes(List<StateField> fields, Object instance) {
        for (StateField field : fields) {
            Object value = field.value(instance);
            if (value != null && value.getClass().isArray() && field.isFinal()) {
                lengths.put(field, Array.getLength(value));
            } else if (value instanceof Map<?, ?> map) {
                constants.put(
                        field,
                        map.keySet().stream()
                                .filter(Enum.class::isInstance)
                                .<Enum<?>>map(key -> (Enum<?>) key)
                                .toList());
            }
        }
    }

    /** Returns the names of what the fields lack now. Those named in {@code absent} had no stored value. */
    List<String> lost(Object instance, Set<String> absent) {
        List<String> lost = new ArrayList<>();
        lengths.forEach((field, length) -> {
            Object value = field.value(instance);
            if (value != null
                    && Array.getLength(value) != length
                    && !absent.contains(field.names().current())) {
                lost.add(Losses.ofLength(length, field.id()));
            }
        });
        constants.forEach((field, keys) -> keys.stream()
                .filter(key -> field.value(instance) instanceof Map<?, ?> map && !map.containsKey(key))
                .forEach(key -> lost.add(
                        Losses.ofEntry(key.getDeclaringClass().getSimpleName() + "." + key.name(), field.id()))));
        return lost;
    }
}
