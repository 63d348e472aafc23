package io.muster.serializer.eclipse;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stores the hashed, sorted, enum and immutable collections through their public methods. */
@SuppressWarnings({"unchecked", "rawtypes"}) // The types of the elements are erased.
final class CollectionHandler<T> extends PartsHandler<T> {
    private final List<Class<?>> classes;
    private final Consumer<Runnable> later;

    CollectionHandler(Class<T> type, List<Class<?>> classes, Consumer<Runnable> later) {
        super(type);
        this.classes = classes;
        this.later = later;
    }

    /** Returns the elements of a collection, or the keys and values of a map in turn; none for another object. */
    static @Nullable Object[] elements(Object instance) {
        if (!(instance instanceof Map<?, ?> map)) {
            return instance instanceof Collection<?> collection ? collection.toArray() : new Object[0];
        }
        List<@Nullable Object> all = new ArrayList<>(2 * map.size());
        map.forEach((key, value) -> {
            all.add(key);
            all.add(value);
        });
        return all.toArray();
    }

    /** Returns the enum of an {@code EnumMap} or {@code EnumSet}. An empty one tells it only in its serial form. */
    static Class<?> enumOf(Object instance) {
        Set<Enum<?>> keys = instance instanceof EnumMap map ? map.keySet() : (Set) instance;
        if (!keys.isEmpty()) {
            return keys.iterator().next().getDeclaringClass();
        }
        List<Class<?>> written = new ArrayList<>();
        try (ObjectOutputStream out = new ObjectOutputStream(OutputStream.nullOutputStream()) {
            @Override
            protected void annotateClass(Class<?> type) {
                written.add(type);
            }
        }) {
            out.writeObject(instance);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return written.stream().filter(Class::isEnum).findFirst().orElseThrow();
    }

    @Override
    long variant(Object instance) {
        if (instance instanceof LinkedHashMap map) {
            // No method tells whether the map is in access order, but an emptied clone shows it.
            LinkedHashMap<Integer, Integer> probe = (LinkedHashMap) map.clone();
            probe.clear();
            List.of(0, 1, 0).forEach(key -> probe.put(key, key));
            return probe.firstEntry().getKey();
        }
        return instance instanceof EnumMap || instance instanceof EnumSet
                ? classes.indexOf(enumOf(instance))
                : LateComparator.of(instance) == null ? 0 : 1;
    }

    @Override
    @Nullable
    Object[] parts(Object instance) {
        @Nullable Object[] elements = elements(instance);
        Object comparator = LateComparator.of(instance);
        if (comparator == null) {
            return elements;
        }
        @Nullable Object[] all = Arrays.copyOf(elements, elements.length + 1);
        all[elements.length] = comparator;
        return all;
    }

    @Override
    Object empty(long variant) {
        Class<?> type = type();
        if (JdkTypes.isImmutable(type)) {
            return Map.class.isAssignableFrom(type)
                    ? new LoadedImmutables.OfMap()
                    : Set.class.isAssignableFrom(type) ? new LoadedImmutables.OfSet() : new LoadedImmutables.OfList();
        }
        return switch (type.getSimpleName()) {
            case "HashMap" -> new HashMap<>();
            case "LinkedHashMap" -> new LinkedHashMap<>(16, 0.75f, variant == 1);
            case "ConcurrentHashMap" -> new ConcurrentHashMap<>();
            case "HashSet" -> new HashSet<>();
            case "LinkedHashSet" -> new LinkedHashSet<>();
            case "TreeMap" -> variant == 0 ? new TreeMap<>() : new TreeMap<>(new LateComparator());
            case "TreeSet" -> variant == 0 ? new TreeSet<>() : new TreeSet<>(new LateComparator());
            case "PriorityQueue" -> variant == 0 ? new PriorityQueue<>() : new PriorityQueue<>(new LateComparator());
            case "EnumMap" -> new EnumMap(classes.get((int) variant));
            default -> EnumSet.noneOf((Class) classes.get((int) variant));
        };
    }

    @Override
    void fill(Object instance, Object[] stored) {
        Object[] parts = LateComparator.complete(instance, stored);
        Object target = switch (instance) {
            case LoadedImmutables.OfList list -> list.content;
            case LoadedImmutables.OfSet set -> set.content;
            case LoadedImmutables.OfMap map -> map.content;
            default -> instance;
        };
        if (target instanceof List || target instanceof EnumSet || target instanceof EnumMap) {
            put(target, parts);
        } else {
            // The keys may not have their fields yet.
            later.accept(() -> put(target, parts));
        }
    }

    private static void put(Object target, Object[] parts) {
        if (target instanceof Map map) {
            map.clear();
            for (int i = 0; i < parts.length; i += 2) {
                map.put(parts[i], parts[i + 1]);
            }
        } else {
            ((Collection) target).clear();
            ((Collection) target).addAll(Arrays.asList(parts));
        }
    }
}
