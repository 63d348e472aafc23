package io.muster.service.internal;

import io.muster.LargeMap;
import io.muster.codec.Packer;
import io.muster.codec.TypeCodec;
import io.muster.codec.Unpacker;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
    private final LargeMap<K, Stored<V>> rows = new LargeMap<>();
    private final List<Index<K, V>> indexes = new ArrayList<>();
    private long digest;

    /** A row with its share of the digest, so that replacing or removing it hashes nothing. */
    private record Stored<V>(V row, long digest) {}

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
        Stored<V> stored = rows.get(key);
        return stored == null ? null : stored.row;
    }

    /** Returns a row that an index has named. */
    public V require(K key) {
        return Objects.requireNonNull(find(key), "an index names a missing row");
    }

    /** Inserts or replaces a row, and returns the previous one or null. */
    public @Nullable V put(K key, V row) {
        Stored<V> after = new Stored<>(row, Tables.mix(keys.digest(key), values.digest(row)));
        digest += after.digest;
        return replaced(key, rows.put(key, after), row);
    }

    /** Removes a row, and returns it or null. */
    public @Nullable V remove(K key) {
        Stored<V> before = rows.remove(key);
        return before == null ? null : replaced(key, before, null);
    }

    @Override
    public int size() {
        return rows.size();
    }

    /** Returns a read-only view for queries. Its order may differ between replicas. */
    public Map<K, V> rows() {
        return new View();
    }

    private @Nullable V replaced(K key, @Nullable Stored<V> stored, @Nullable V after) {
        V before = stored == null ? null : stored.row;
        digest -= stored == null ? 0 : stored.digest;
        for (int i = 0; i < indexes.size(); i++) {
            indexes.get(i).changed(key, before, after);
        }
        return before;
    }

    @Override
    protected long digest() {
        return digest;
    }

    @Override
    protected Consumer<Packer> freeze() {
        Map<K, Stored<V>> frozen = rows.freeze();
        return out -> {
            out.map(frozen.size());
            frozen.forEach((key, stored) -> {
                keys.write(out, key);
                values.write(out, stored.row);
            });
            out.end();
        };
    }

    @Override
    protected void clear() {
        rows.forEach((key, stored) -> replaced(key, stored, null));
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

    private final class View extends AbstractMap<K, V> {
        @Override
        public @Nullable V get(Object key) {
            Stored<V> stored = rows.get(key);
            return stored == null ? null : stored.row;
        }

        @Override
        public boolean containsKey(Object key) {
            return rows.containsKey(key);
        }

        @Override
        public Set<Map.Entry<K, V>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<K, V>> iterator() {
                    return rows.entrySet().stream()
                            .map(row -> Map.entry(row.getKey(), row.getValue().row))
                            .iterator();
                }

                @Override
                public int size() {
                    return rows.size();
                }
            };
        }
    }
}
