package io.muster.service.internal;

import io.muster.LargeMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a {@link Table}. A small table uses one plain map, which a snapshot copies, and a large one uses a {@link
 * LargeMap}. A {@code LargeMap} would spread even a few keys over thousands of maps, so that each access would miss the
 * processor's cache.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
final class RowMap<K, V> {
    static final int SMALL_MAX = 1024;

    /**
     * The size below which the rows move back to a plain map. It is far below {@link #SMALL_MAX}, so moves are rare.
     */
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

    /**
     * Captures the rows for another thread. They iterate in the order of a {@link LargeMap}, even if the table is
     * small.
     */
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
