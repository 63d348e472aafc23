package io.muster.service.collection.internal;

import io.muster.service.collection.Change;
import io.muster.service.collection.ReplicatedMap;
import io.muster.service.internal.Bytes;
import java.time.Duration;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicatedMap}. */
final class MapView<K, V> extends AbstractMap<K, V> implements ReplicatedMap<K, V>, View<ReplicatedMap<K, V>> {
    private final Slots<V> slots;
    private final DataAccess access;
    private final Keys<K> keys;

    MapView(Keys<K> keys, Slots<V> slots) {
        this.keys = keys;
        this.slots = slots;
        this.access = slots.access();
    }

    @Override
    public DataAccess access() {
        return access;
    }

    @Override
    public MapView<K, V> with(DataAccess other) {
        return new MapView<>(keys.with(other), slots.with(other));
    }

    private static <T> T given(@Nullable T value) {
        return Objects.requireNonNull(value, "a replicated collection holds no null");
    }

    @Override
    public int size() {
        return access.size();
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        Bytes bytes = keys.encodeQuery(key);
        return bytes == null ? null : slots.find(bytes);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        Bytes bytes = keys.encodeQuery(key);
        return bytes != null && access.find(bytes) != null;
    }

    @Override
    public @Nullable V put(K key, V value) {
        return slots.exchange(keys.encode(key), DataCommand.Condition.ALWAYS, given(value), 0);
    }

    @Override
    public @Nullable V put(K key, V value, Duration ttl) {
        return slots.exchange(keys.encode(key), DataCommand.Condition.ALWAYS, given(value), DataAccess.millis(ttl));
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        return slots.exchange(keys.encode(key), DataCommand.Condition.ABSENT, given(value), 0);
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value, Duration ttl) {
        return slots.exchange(keys.encode(key), DataCommand.Condition.ABSENT, given(value), DataAccess.millis(ttl));
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> entries) {
        addAll(entries);
    }

    /** Puts all entries at once, and returns the number of new keys. */
    long addAll(Map<? extends K, ? extends V> entries) {
        List<Bytes> encodedKeys = new ArrayList<>();
        List<Bytes> encodedValues = new ArrayList<>();
        keys.checkClass();
        entries.forEach((key, value) -> {
            encodedKeys.add(keys.element().encode(key));
            encodedValues.add(slots.values().encode(value));
        });
        access.admit((long) DataTable.ENTRY_OVERHEAD * encodedKeys.size()
                + Stream.concat(encodedKeys.stream(), encodedValues.stream())
                        .mapToLong(Bytes::size)
                        .sum());
        return ((DataReply.Count)
                        access.write(DataCommand.PutAll.of(name(), access.type(), encodedKeys, encodedValues)))
                .value();
    }

    @Override
    public @Nullable V replace(K key, V value) {
        return slots.exchange(keys.encode(key), DataCommand.Condition.PRESENT, given(value), DataCommand.KEEP_TTL);
    }

    @Override
    public boolean replace(K key, V expected, V value) {
        return slots.compareAndSet(keys.encode(key), given(expected), given(value));
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        Bytes bytes = keys.encodeQuery(key);
        return bytes == null ? null : slots.exchange(bytes, DataCommand.Condition.ALWAYS, null, 0);
    }

    /** Removes a key without decoding its value, and returns whether it was present. */
    boolean discard(@Nullable Object key) {
        Bytes bytes = keys.encodeQuery(key);
        return bytes != null
                && access.update(bytes, DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0) instanceof DataReply.Item;
    }

    @Override
    @SuppressWarnings("unchecked") // encodeQuery has checked the class
    public boolean remove(@Nullable Object key, @Nullable Object value) {
        Bytes bytes = keys.encodeQuery(key);
        return bytes != null
                && value != null
                && slots.values().encodeQuery(value) != null
                && slots.compareAndSet(bytes, (V) value, null);
    }

    @Override
    public void clear() {
        access.clear();
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        return slots.computeOrRemove(keys.encode(key), present -> function.apply(key, present));
    }

    @Override
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader, Duration ttl) {
        return loader(key, loader, DataAccess.millis(ttl)).get();
    }

    @Override
    public @Nullable V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> loader) {
        return loader(key, loader, 0).stored();
    }

    private Loader<V> loader(K key, Function<? super K, ? extends @Nullable V> function, long ttlMillis) {
        given(function);
        return new Loader<>(slots, keys.encode(key), () -> function.apply(key), ttlMillis);
    }

    @Override
    public long increment(K key, long delta, Duration ttl) {
        if (!slots.values().isLong()) {
            throw new UnsupportedOperationException("the values of '" + name() + "' are of the type "
                    + slots.values().name() + ": increment needs Long. Declare that, or call merge");
        }
        long ttlMillis = DataAccess.millis(ttl);
        Bytes bytes = keys.encode(key);
        // Requires room only for a new entry, because an existing count may always change.
        access.admit(bytes, Bytes.EMPTY);
        if (access.write(new DataCommand.Increment(name(), access.type(), bytes, delta, ttlMillis))
                instanceof DataReply.Count sum) {
            return sum.value();
        }
        throw new ArithmeticException(
                "adding " + delta + " to a count of '" + name() + "' would overflow; nothing was changed");
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        given(function);
        return slots.compute(keys.encode(key), present -> present == null ? null : function.apply(key, present));
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        return merge(key, value, function, 0);
    }

    @Override
    public @Nullable V merge(
            K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function, Duration ttl) {
        return merge(key, value, function, DataAccess.millis(ttl));
    }

    private @Nullable V merge(
            K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function, long ttlMillis) {
        given(function);
        // The function may change its second argument, so each attempt gets a copy.
        Bytes original = slots.values().encode(value);
        return slots.compute(
                keys.encode(key),
                present -> present == null
                        ? value
                        : function.apply(present, slots.values().decode(original)),
                ttlMillis);
    }

    /**
     * Replaces each value. The inherited method would loop forever if the function modified its argument, because it
     * uses that argument as the expected value.
     */
    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        given(function);
        access.checkWritable();
        for (Iterator<Bytes> all = iterator(DataReply.Item::key); all.hasNext(); ) {
            Bytes key = all.next();
            slots.compute(key, present -> present == null ? null : given(function.apply(keys.decode(key), present)));
        }
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        Predicate<Bytes> matches = slots.values().matcher(given(value));
        return PageIterator.lazily(() -> iterator(DataReply.Item::value)).anyMatch(matches);
    }

    /** Removes at most {@code max} entries that pass a test. An entry that has changed since its test stays. */
    private boolean removeMatching(Predicate<DataReply.Item> test, long max, Runnable invalidation) {
        access.refuseKey("a removal by value");
        invalidation.run();
        long removed = 0;
        for (Iterator<DataReply.Item> all = iterator(item -> item); removed < max && all.hasNext(); ) {
            DataReply.Item item = all.next();
            if (test.test(item) && !(access.swap(item.key(), item.value(), null) instanceof DataReply.Unchanged)) {
                removed++;
            }
        }
        return removed > 0;
    }

    @Override
    public AutoCloseable watch(Consumer<Change<K, V>> watcher) {
        return Watch.start(slots, null, keys::decode, watcher);
    }

    @Override
    public AutoCloseable watch(K key, Consumer<Change<K, V>> watcher) {
        return Watch.start(slots, keys.encode(key), keys::decode, watcher);
    }

    @Override
    public ReplicatedMap<K, V> bounded(int maxSize) {
        return with(access.bounded(maxSize));
    }

    <E> Iterator<E> iterator(Function<DataReply.Item, E> decode) {
        return access.iterator(decode);
    }

    Iterator<K> keyIterator() {
        return iterator(item -> keys.decode(item.key()));
    }

    @Override
    public Set<K> keySet() {
        return new KeyView<>(this) {
            @Override
            public boolean removeAll(Collection<?> removed) {
                Loader.invalidateAll(access);
                return super.removeAll(removed);
            }

            @Override
            public boolean retainAll(Collection<?> retained) {
                Loader.invalidateAll(access);
                return super.retainAll(retained);
            }

            @Override
            public boolean removeIf(Predicate<? super K> filter) {
                Loader.invalidateAll(access);
                return super.removeIf(filter);
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return MapView.this.iterator(item -> slots.values().decode(item.value()));
            }

            @Override
            public Spliterator<V> spliterator() {
                return PageIterator.unsized(iterator(), 0);
            }

            @Override
            public boolean contains(@Nullable Object value) {
                return containsValue(value);
            }

            @Override
            public boolean remove(@Nullable Object value) {
                if (value == null) {
                    return false;
                }
                Predicate<Bytes> matches = slots.values().matcher(value);
                return removeMatching(item -> matches.test(item.value()), 1, () -> {});
            }

            @Override
            public boolean removeIf(Predicate<? super V> filter) {
                given(filter);
                return removeMatching(
                        item -> filter.test(slots.values().decode(item.value())),
                        Long.MAX_VALUE,
                        () -> Loader.sweep(access));
            }

            @Override
            public int size() {
                return access.size();
            }

            @Override
            public void clear() {
                access.clear();
            }
        };
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return MapView.this.iterator(MapView.this::entry);
            }

            @Override
            public boolean removeIf(Predicate<? super Entry<K, V>> filter) {
                given(filter);
                return removeMatching(
                        item -> filter.test(entry(item)), Long.MAX_VALUE, () -> Loader.invalidateAll(access));
            }

            @Override
            public boolean removeAll(Collection<?> entries) {
                access.refuseKey("removeAll");
                return super.removeAll(entries);
            }

            @Override
            public Spliterator<Entry<K, V>> spliterator() {
                return PageIterator.unsized(iterator(), Spliterator.DISTINCT);
            }

            @Override
            public boolean contains(@Nullable Object other) {
                return other instanceof Entry<?, ?> entry
                        && entry.getKey() != null
                        && entry.getValue() != null
                        && holds(entry.getKey(), entry.getValue());
            }

            @Override
            public boolean remove(@Nullable Object other) {
                return other instanceof Entry<?, ?> entry
                        && entry.getKey() != null
                        && MapView.this.remove(entry.getKey(), entry.getValue());
            }

            @Override
            public int size() {
                return access.size();
            }

            @Override
            public void clear() {
                access.clear();
            }
        };
    }

    private boolean holds(Object key, Object value) {
        Bytes bytes = keys.encodeQuery(key);
        Bytes stored = bytes == null ? null : access.find(bytes);
        return stored != null && slots.values().matcher(value).test(stored);
    }

    @SuppressWarnings("serial") // a view of a running node is not serializable
    private Entry<K, V> entry(DataReply.Item item) {
        return new SimpleEntry<>(keys.decode(item.key()), slots.values().decode(item.value())) {
            @Override
            public V setValue(V next) {
                slots.exchange(item.key(), DataCommand.Condition.ALWAYS, given(next), DataCommand.KEEP_TTL);
                return super.setValue(next);
            }
        };
    }
}
