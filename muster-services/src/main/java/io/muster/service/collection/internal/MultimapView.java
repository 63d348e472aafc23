package io.muster.service.collection.internal;

import io.muster.service.collection.ReplicatedMultimap;
import io.muster.service.internal.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Implements {@link ReplicatedMultimap} with one entry for each pair. The key of the entry is the encoded key followed
 * by the encoded value. No encoded key is a prefix of another.
 */
record MultimapView<K, V>(DataAccess access, Keys<K> keys, Keys<V> values)
        implements ReplicatedMultimap<K, V>, View<ReplicatedMultimap<K, V>> {
    static <K, V> MultimapView<K, V> of(DataAccess access, Element<K> keys, Element<V> values) {
        return new MultimapView<>(
                access,
                new Keys<>(access, keys, pair -> keyOf(pair.key(), pair.value())),
                new Keys<>(access, values, DataQuery.Entry::value));
    }

    static Bytes keyOf(Bytes pair, Bytes value) {
        // Tolerates an entry of another kind of collection, whose key may be shorter than its value. The operation that
        // follows reports the wrong type.
        return Bytes.of(Arrays.copyOf(pair.array(), Math.max(0, pair.size() - value.size())));
    }

    static Bytes pair(Bytes key, Bytes value) {
        return Bytes.of(ByteBuffer.allocate(key.size() + value.size())
                .put(key.array())
                .put(value.array())
                .array());
    }

    @Override
    public ReplicatedMultimap<K, V> with(DataAccess other) {
        return new MultimapView<>(other, keys.with(other), values.with(other));
    }

    @Override
    public boolean put(K key, V value) {
        return store(key, value, 0);
    }

    @Override
    public boolean put(K key, V value, Duration ttl) {
        return store(key, value, DataAccess.millis(ttl));
    }

    private boolean store(K key, V value, long ttlMillis) {
        Bytes encoded = values.encode(value);
        Bytes pair = pair(keys.encode(key), encoded);
        return access.update(pair, DataCommand.Condition.ALWAYS, Bytes.EMPTY, encoded, ttlMillis)
                instanceof DataReply.Done;
    }

    @Override
    public int putAll(K key, Collection<? extends V> added) {
        Bytes prefix = keys.encode(key);
        values.checkClass();
        List<Bytes> encoded = added.stream().map(values.element()::encode).toList();
        List<Bytes> pairs = encoded.stream().map(value -> pair(prefix, value)).toList();
        access.admit(encoded.stream()
                .mapToLong(value -> 2L * value.size() + prefix.size() + DataTable.ENTRY_OVERHEAD)
                .sum());
        return count(DataCommand.PutAll.of(name(), access.type(), pairs, encoded));
    }

    private int count(DataCommand.Typed command) {
        return Math.toIntExact(((DataReply.Count) access.write(command)).value());
    }

    private List<Bytes> valuesOf(K key, long limit) {
        return access.read(new DataQuery.WithPrefix(keys.encode(key), limit)).entries().stream()
                .map(DataQuery.Entry::value)
                .toList();
    }

    @Override
    public Set<V> get(K key) {
        Set<V> found = new LinkedHashSet<>();
        valuesOf(key, Long.MAX_VALUE).forEach(value -> found.add(values.decode(value)));
        return Collections.unmodifiableSet(found);
    }

    @Override
    public boolean containsKey(K key) {
        return !valuesOf(key, 1).isEmpty();
    }

    @Override
    public boolean contains(K key, V value) {
        return access.find(pair(keys.encode(key), values.encode(value))) != null;
    }

    @Override
    public boolean remove(K key, V value) {
        Bytes pair = pair(keys.encode(key), values.encode(value));
        return access.update(pair, DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0) instanceof DataReply.Item;
    }

    @Override
    public int removeAll(K key) {
        return count(new DataCommand.RemovePrefix(name(), access.type(), keys.encode(key)));
    }

    @Override
    public Set<K> keySet() {
        Set<K> found = new LinkedHashSet<>();
        forEach(pair -> found.add(pair.getKey()));
        return Collections.unmodifiableSet(found);
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return access.iterator(
                item -> Map.entry(keys.decode(keyOf(item.key(), item.value())), values.decode(item.value())));
    }

    @Override
    public int size() {
        return access.size();
    }

    @Override
    public void clear() {
        access.clear();
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }
}
