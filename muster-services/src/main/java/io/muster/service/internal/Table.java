package io.muster.service.internal;

import io.muster.codec.TypeCodec;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map of immutable keys and values with a running digest. It has no order: apply iterates only over
 * {@linkplain Index indexes}, which are rebuilt from the rows when a snapshot is loaded.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
public final class Table<K, V> extends Rows {
    /** The number of most recent puts whose rows are not yet hashed into the digest. Must be a power of two. */
    private static final int UNHASHED_MAX = 64;

    private final TypeCodec<K> keys;
    private final TypeCodec<V> values;
    private final RowMap<K, Stored<V>> rows = new RowMap<>();
    private final List<Index<K, V>> indexes = new ArrayList<>();

    // The latest rows, which are not hashed yet, and their keys. Most are replaced or removed before they are hashed.
    private final List<@Nullable Stored<V>> unhashed = new ArrayList<>(Collections.nCopies(UNHASHED_MAX, null));
    private final List<@Nullable K> unhashedKeys = new ArrayList<@Nullable K>(Collections.nCopies(UNHASHED_MAX, null));
    private int nextUnhashed;

    /** The sum of the digests of all rows that have been hashed. */
    private long digest;

    /** A row with its share of the digest, so that replacing or removing it hashes nothing. */
    private static final class Stored<V> {
        final V row;

        /** The row's digest once it is hashed. Until then, its position in {@code unhashed}. */
        long digest;

        Stored(V row, int position) {
            this.row = row;
            this.digest = position;
        }
    }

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

    /** Adds an index. The table must still be empty. */
    public void index(Index<K, V> index) {
        indexes.add(index);
    }

    /** Returns a row, or null. */
    public @Nullable V find(K key) {
        Stored<V> stored = rows.current().get(key);
        return stored == null ? null : stored.row;
    }

    /** Returns a row that must exist, such as one whose key comes from an index. */
    public V require(K key) {
        return Objects.requireNonNull(find(key), "an index names a missing row");
    }

    /** Inserts or replaces a row, and returns the previous one or null. */
    public @Nullable V put(K key, V row) {
        int position = nextUnhashed++ & (UNHASHED_MAX - 1);
        hash(position);
        Stored<V> after = new Stored<>(row, position);
        unhashed.set(position, after);
        unhashedKeys.set(position, key);
        return replaced(key, rows.put(key, after), row);
    }

    private void hash(int position) {
        Stored<V> stored = unhashed.get(position);
        if (stored != null) {
            stored.digest = Tables.mix(keys.digest(unhashedKeys.get(position)), values.digest(stored.row));
            digest += stored.digest;
            unhashed.set(position, null);
            unhashedKeys.set(position, null);
        }
    }

    @SuppressWarnings("ReferenceEquality") // a hashed row's digest may look like a position
    private void subtract(Stored<V> stored) {
        int position = (int) stored.digest & (UNHASHED_MAX - 1);
        if (unhashed.get(position) == stored) {
            unhashed.set(position, null);
            unhashedKeys.set(position, null);
        } else {
            digest -= stored.digest;
        }
    }

    /** Removes a row, and returns it or null. */
    public @Nullable V remove(K key) {
        Stored<V> before = rows.remove(key);
        return before == null ? null : replaced(key, before, null);
    }

    @Override
    public int size() {
        return rows.current().size();
    }

    /** Returns a read-only view for queries. Its order may differ between replicas. */
    public Map<K, V> rows() {
        return new View();
    }

    private @Nullable V replaced(K key, @Nullable Stored<V> stored, @Nullable V after) {
        V before = stored == null ? null : stored.row;
        if (stored != null) {
            subtract(stored);
        }
        for (int i = 0; i < indexes.size(); i++) {
            indexes.get(i).changed(key, before, after);
        }
        return before;
    }

    /**
     * Hashes the remaining rows and returns the digest. Several readers may call this at once, but not during a change.
     */
    @Override
    protected synchronized long digest() {
        for (int position = 0; position < UNHASHED_MAX; position++) {
            hash(position);
        }
        return digest;
    }

    @Override
    protected Consumer<Packer> freeze() {
        Supplier<Map<K, Stored<V>>> captured = rows.freeze();
        return out -> {
            Map<K, Stored<V>> frozen = captured.get();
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
        rows.current().forEach((key, stored) -> replaced(key, stored, null));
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
            Stored<V> stored = rows.current().get(key);
            return stored == null ? null : stored.row;
        }

        @Override
        public boolean containsKey(Object key) {
            return rows.current().containsKey(key);
        }

        @Override
        public Set<Map.Entry<K, V>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Map.Entry<K, V>> iterator() {
                    return rows.current().entrySet().stream()
                            .map(row -> Map.entry(row.getKey(), row.getValue().row))
                            .iterator();
                }

                @Override
                public int size() {
                    return rows.current().size();
                }
            };
        }
    }
}
