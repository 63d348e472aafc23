package io.muster.service.internal;

import io.muster.LargeMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link Table}. A {@link LargeMap} spreads even a few changing keys over thousands of maps, so that each
 * access misses the processor's cache. Few rows are therefore kept in one map, which a snapshot copies.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
final class RowMap<K, V> {
    static final int SMALL_MAX = 1024;

    /** Far below {@link #SMALL_MAX}, so that many changes lie between two moves of the rows. */
    static final int LARGE_MIN = 128;

    private Map<K, V> rows = new LinkedHashMap<>();

    /** Returns the current map for reading. A change may replace it. */
    Map<K, V> current() {
        return rows;
    }

    @Nullable
    V put(K key, V row) {
        V before = rows.put(key, row);
        if (!(rows instanceof LargeMap) && rows.size() > SMALL_MAX) {
            rows = spread(rows);
        }
        return before;
    }

    @Nullable
    V remove(K key) {
        V before = rows.remove(key);
        if (rows instanceof LargeMap && rows.size() < LARGE_MIN) {
            rows = new LinkedHashMap<>(rows);
        }
        return before;
    }

    void clear() {
        rows = new LinkedHashMap<>();
    }

    /** Captures the rows for another thread, which gets them in the order of a {@link LargeMap} at any size. */
    Supplier<Map<K, V>> freeze() {
        if (rows instanceof LargeMap<K, V> large) {
            Map<K, V> frozen = large.freeze();
            return () -> frozen;
        }
        Map<K, V> copy = new LinkedHashMap<>(rows);
        return () -> spread(copy);
    }

    private static <K, V> Map<K, V> spread(Map<K, V> rows) {
        Map<K, V> large = new LargeMap<>();
        large.putAll(rows);
        return large;
    }
}
