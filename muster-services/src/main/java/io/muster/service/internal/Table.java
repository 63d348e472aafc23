package io.muster.service.internal;

import io.muster.LargeMap;
import io.muster.codec.Packer;
import io.muster.codec.TypeCodec;
import io.muster.codec.Unpacker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map of immutable keys and values with a running digest. It has no order: apply iterates only over
 * {@linkplain Index indexes}, which are rebuilt from the rows when a snapshot is loaded.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
public final class Table<K, V> extends Rows {
    private final TypeCodec<K> keys;
    private final TypeCodec<V> values;
    private final LargeMap<K, V> rows = new LargeMap<>();
    private final List<Index<K, V>> indexes = new ArrayList<>();
    private long digest;

    /**
     * Data that is derived from the rows and not saved. Its content must not depend on the order of the changes.
     *
     * @param <K> the key type
     * @param <V> the row type
     */
    public interface Index<K, V> {
        /** Reports a change; {@code before} is null for an insert and {@code after} for a removal. */
        void changed(K key, @Nullable V before, @Nullable V after);
    }

    Table(Class<K> keyType, Class<V> rowType) {
        keys = ServiceCodecs.of(keyType);
        values = ServiceCodecs.of(rowType);
    }

    /** Adds an index to the still empty table. */
    public void index(Index<K, V> index) {
        indexes.add(index);
    }

    /** Returns a row, or null. */
    public @Nullable V find(K key) {
        return rows.get(key);
    }

    /** Returns a row that an index has named. */
    public V require(K key) {
        return Objects.requireNonNull(rows.get(key), "an index names a missing row");
    }

    /** Inserts or replaces a row, and returns the previous one or null. */
    public @Nullable V put(K key, V row) {
        V before = rows.put(key, row);
        changed(key, before, row);
        return before;
    }

    /** Removes a row, and returns it or null. */
    public @Nullable V remove(K key) {
        V before = rows.remove(key);
        if (before != null) {
            changed(key, before, null);
        }
        return before;
    }

    @Override
    public int size() {
        return rows.size();
    }

    /** Returns a read-only view for queries. Its order may differ between replicas. */
    public Map<K, V> rows() {
        return Collections.unmodifiableMap(rows);
    }

    private void changed(K key, @Nullable V before, @Nullable V after) {
        long keyDigest = keys.digest(key);
        digest += digest(keyDigest, after) - digest(keyDigest, before);
        for (Index<K, V> index : indexes) {
            index.changed(key, before, after);
        }
    }

    private long digest(long key, @Nullable V row) {
        return row == null ? 0 : Tables.mix(key, values.digest(row));
    }

    @Override
    protected long digest() {
        return digest;
    }

    @Override
    protected Consumer<Packer> freeze() {
        Map<K, V> frozen = rows.freeze();
        return out -> {
            out.map(frozen.size());
            frozen.forEach((key, row) -> {
                keys.write(out, key);
                values.write(out, row);
            });
            out.end();
        };
    }

    @Override
    protected void clear() {
        rows.forEach((key, row) -> indexes.forEach(index -> index.changed(key, row, null)));
        rows.clear();
        digest = 0;
    }

    @Override
    protected void load(Unpacker in) {
        for (int left = in.map(); left > 0; left--) {
            put(Objects.requireNonNull(keys.read(in)), Objects.requireNonNull(values.read(in)));
        }
        in.end();
    }
}
