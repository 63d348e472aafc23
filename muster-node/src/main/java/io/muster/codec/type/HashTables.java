package io.muster.codec.type;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Preserves the iteration order of hash tables across a restore. The order depends on the number of buckets, which
 * never shrinks and therefore cannot be derived from the content.
 */
public final class HashTables {
    private static final int DEFAULT_CAPACITY = 16;

    private HashTables() {}

    /** Returns whether a container is one of the hash tables whose order can be kept. */
    public static boolean isHashTable(Object container) {
        return container.getClass() == HashMap.class
                || container.getClass() == HashSet.class
                || container.getClass() == Hashtable.class
                || isConcurrent(container);
    }

    private static boolean isConcurrent(Object container) {
        return container.getClass() == ConcurrentHashMap.class || container instanceof ConcurrentHashMap.KeySetView;
    }

    /** Returns the number of buckets of a hash table; 0 for an unused table and for any other container. */
    public static int capacity(Object container) {
        if (!isHashTable(container)) {
            return 0;
        }
        if (container instanceof Hashtable<?, ?> table) {
            return SerialCapacity.of(table);
        }
        return buckets(container);
    }

    /** Returns the number of buckets of a set or map whose spliterator divides a hash table, or 0 if it has none. */
    public static int buckets(Object container) {
        // Each split halves the range of buckets.
        Spliterator<?> buckets = keys(container).spliterator();
        int capacity = 1;
        while (buckets.trySplit() != null) {
            capacity *= 2;
        }
        return capacity == 1 ? 0 : capacity;
    }

    private static Collection<?> keys(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    /** Returns whether a new table that is filled in the iteration order of a container gets the same order. */
    public static boolean followsFromContent(Object container) {
        if (container.getClass() == Hashtable.class) {
            // Hashtable inserts at the start of a bucket, so refilling reverses each bucket.
            return false;
        }
        int capacity = capacity(container);
        long usual = DEFAULT_CAPACITY;
        // Allow for growth, except in a ConcurrentHashMap, which reorders a bucket when it grows.
        while (!isConcurrent(container) && keys(container).size() > usual / 4 * 3) {
            usual *= 2;
        }
        return capacity == 0 || capacity == usual;
    }

    /** Fills an empty collection. A hash table first grows to {@code capacity} buckets. */
    public static void fill(Collection<Object> target, Collection<Object> content, int capacity) {
        if (capacity > 0 && isHashTable(target)) {
            for (int i = 0; i < placeholders(capacity); i++) {
                target.add(i);
            }
            target.clear();
        }
        for (Object element : content) {
            target.add(element);
        }
    }

    /** Fills an empty map. A hash table first grows to {@code capacity} buckets. */
    public static void fill(Map<Object, Object> target, Map<Object, Object> content, int capacity) {
        if (capacity > 0 && isHashTable(target)) {
            for (int i = 0; i < placeholders(capacity); i++) {
                target.put(i, "");
            }
            target.clear();
            if (target.getClass() == HashMap.class && content.size() > capacity * 3L / 4) {
                // Only the compute methods leave a table this full. They insert at the start of a bucket, so go in
                // reverse.
                List<Object> keys = new ArrayList<>(content.keySet());
                keys.reversed().forEach(key -> target.computeIfAbsent(key, _ -> ""));
            }
        }
        if (capacity > 0 && target.getClass() == Hashtable.class) {
            new ArrayList<>(content.entrySet())
                    .reversed()
                    .forEach(entry -> target.put(entry.getKey(), entry.getValue()));
        } else {
            content.forEach(target::put);
        }
    }

    /** Returns the number of dummy keys that make a hash table grow to {@code capacity} buckets. */
    private static long placeholders(int capacity) {
        return capacity * 3L / 8 + 1;
    }

    /** Reads the capacity of a {@code Hashtable} from its serial form, where it is the first number. */
    private static final class SerialCapacity extends ObjectOutputStream {
        private int capacity;

        private SerialCapacity() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        static int of(Hashtable<?, ?> table) {
            try (SerialCapacity out = new SerialCapacity()) {
                out.writeObject(table);
                return out.capacity;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void writeInt(int value) {
            capacity = capacity == 0 ? value : capacity;
        }

        @Override
        protected @Nullable Object replaceObject(Object object) {
            // Replace the keys and values, which follow the capacity, by null: they need not be serializable.
            return capacity == 0 ? object : null;
        }
    }
}
