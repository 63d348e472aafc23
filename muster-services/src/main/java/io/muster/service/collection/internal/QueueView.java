package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.ServiceException;
import io.muster.service.collection.ReplicatedPriorityQueue;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.RequestKey;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicatedPriorityQueue}. */
record QueueView<K, V>(DataAccess access, Keys<K> keys, Element<V> values)
        implements ReplicatedPriorityQueue<K, V>, View<ReplicatedPriorityQueue<K, V>> {

    @Override
    public ReplicatedPriorityQueue<K, V> with(DataAccess other) {
        return new QueueView<>(other, keys.with(other), values);
    }

    private Item<K, V> decode(DataReply.Item item) {
        return new Item<>(keys.decode(item.key()), values.decode(item.value()), item.priority());
    }

    private Item<K, V> decodeWhole(DataReply.Item item) {
        values.requireWhole(item.value());
        return decode(item);
    }

    private boolean mayRefuse() {
        return keys.element().mayRefuse() || values.mayRefuse();
    }

    /** Throws if {@code decoder} refuses the item that a command is about to remove. */
    private void check(DataQuery query, Function<DataReply.Item, Item<K, V>> decoder) {
        DataQuery.Entry present = mayRefuse() ? access.beforeDisplacing(query) : null;
        if (present != null) {
            var _ = decoder.apply(present.item());
        }
    }

    /** Returns the item that a command has removed. It is put back if {@code decoder} refuses it. */
    private Optional<Item<K, V>> removed(DataReply reply, Function<DataReply.Item, Item<K, V>> decoder) {
        return reply instanceof DataReply.Item taken
                ? Optional.of(access.displaced(() -> decoder.apply(taken), () -> putBack(taken)))
                : Optional.empty();
    }

    private boolean putBack(DataReply.Item taken) {
        boolean absent = access.at(Consistency.LINEARIZABLE).find(taken.key()) == null;
        if (absent) {
            access.write(new DataCommand.Offer(
                    name(), access.type(), taken.key(), taken.value(), taken.priority(), Integer.MAX_VALUE));
        }
        return absent;
    }

    @Override
    public void put(K key, V value, long priority) {
        put(key, value, priority, Integer.MAX_VALUE);
    }

    @Override
    public Optional<Item<K, V>> put(K key, V value, long priority, int capacity) {
        if (capacity < 1) {
            throw new IllegalArgumentException("a capacity of " + capacity + " for '" + name() + "': use 1 or more");
        }
        Bytes encodedKey = keys.encode(key);
        Bytes encodedValue = values.encode(value);
        values.beforeOverwrite(() -> access.find(encodedKey));
        access.admit(encodedKey, encodedValue);
        if (capacity < Integer.MAX_VALUE && mayRefuse()) {
            checkEviction(encodedKey, priority, capacity);
        }
        var offer = new DataCommand.Offer(name(), access.type(), encodedKey, encodedValue, priority, capacity);
        return removed(access.write(offer), this::decode);
    }

    /** Throws if a put would evict an item that this build cannot read. */
    private void checkEviction(Bytes key, long priority, int capacity) {
        DataQuery.Entry lowest = access.beforeDisplacing(new DataQuery.Extreme(false));
        try {
            if (lowest != null && lowest.priority() <= priority && !lowest.key().equals(key)) {
                var _ = decode(lowest.item());
            }
        } catch (ServiceException unreadable) {
            DataAccess current = access.at(Consistency.LINEARIZABLE);
            if (current.size() + (current.find(key) == null ? 1L : 0L) > capacity) {
                throw unreadable;
            }
        }
    }

    @Override
    public void putAll(Collection<Item<K, V>> items) {
        keys.checkClass();
        List<DataReply.Item> encoded = items.stream()
                .map(item -> new DataReply.Item(
                        keys.element().encode(item.key()), values.encode(item.value()), item.priority()))
                .toList();
        access.admit(encoded.stream()
                .mapToLong(item -> (long) DataTable.ENTRY_OVERHEAD
                        + item.key().size()
                        + item.value().size())
                .sum());
        access.write(new DataCommand.OfferAll(name(), access.type(), encoded));
    }

    @Override
    public boolean updateValue(K key, V value) {
        values.beforeOverwrite(() -> access.find(keys.encode(key)));
        return setValue(keys.encode(key), null, values.encode(value)) instanceof DataReply.Done;
    }

    /**
     * Compares by hash first. Equal values can have different bytes, so it then retries with the hash of the stored
     * value if that is equal, as {@link Slots#compareAndSet} does.
     */
    @Override
    public boolean compareAndSet(K key, V expected, V value) {
        return RequestKey.write(access.change(), () -> replaceEqual(key, expected, value));
    }

    private boolean replaceEqual(K key, V expected, V value) {
        Runnable limit = access.contentionLimit();
        Bytes hash = values.encode(expected).hash();
        while (setValue(keys.encode(key), hash, values.encode(value)) instanceof DataReply.Unchanged present) {
            Bytes stored = present.value();
            if (stored == null || !values.matcher(expected).test(stored)) {
                return false;
            }
            values.requireWhole(stored);
            hash = stored.hash();
            limit.run();
        }
        return true;
    }

    private DataReply setValue(Bytes key, @Nullable Bytes expectedHash, Bytes value) {
        access.admit(key, value);
        return access.write(new DataCommand.SetValue(name(), access.type(), key, expectedHash, value));
    }

    @Override
    public boolean updatePriority(K key, long priority) {
        var offer = new DataCommand.Offer(name(), access.type(), keys.encode(key), null, priority, Integer.MAX_VALUE);
        return !(access.write(offer) instanceof DataReply.Unchanged);
    }

    @Override
    public Optional<Item<K, V>> find(K key) {
        return first(new DataQuery.Find(keys.encode(key)));
    }

    private Optional<Item<K, V>> first(DataQuery query) {
        return Optional.ofNullable(access.read(query).first()).map(entry -> decode(entry.item()));
    }

    @Override
    public Optional<Item<K, V>> remove(K key) {
        Bytes encoded = keys.encode(key);
        check(new DataQuery.Find(encoded), this::decode);
        DataReply reply = access.update(encoded, DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0);
        return removed(withKey(encoded, reply), this::decode);
    }

    /** The reply to an update omits the key of its item. */
    private static DataReply withKey(Bytes key, DataReply reply) {
        return reply instanceof DataReply.Item item ? new DataReply.Item(key, item.value(), item.priority()) : reply;
    }

    @Override
    public Optional<Item<K, V>> peekMin() {
        return peek(false);
    }

    @Override
    public Optional<Item<K, V>> peekMax() {
        return peek(true);
    }

    private Optional<Item<K, V>> peek(boolean highest) {
        return first(new DataQuery.Extreme(highest));
    }

    @Override
    public Optional<Item<K, V>> pollMin() {
        return poll(false);
    }

    @Override
    public Optional<Item<K, V>> pollMax() {
        return poll(true);
    }

    private Optional<Item<K, V>> poll(boolean highest) {
        if (values.outdated() && !RequestKey.isPresent()) {
            return pollIfReadable(highest);
        }
        check(new DataQuery.Extreme(highest), this::decodeWhole);
        return removed(access.write(new DataCommand.Poll(name(), access.type(), highest)), this::decodeWhole);
    }

    /**
     * Removes the first item if this build can read it whole. The removal is conditional on the value that was checked,
     * so that no unreadable item leaves the queue.
     */
    private Optional<Item<K, V>> pollIfReadable(boolean highest) {
        Runnable limit = access.contentionLimit();
        while (true) {
            DataQuery.Entry first = access.beforeDisplacing(new DataQuery.Extreme(highest));
            if (first == null) {
                return Optional.empty();
            }
            Item<K, V> item = decodeWhole(first.item());
            if (access.swap(first.key(), first.value(), null) instanceof DataReply.Item taken) {
                return Optional.of(new Item<>(item.key(), item.value(), taken.priority()));
            }
            limit.run();
        }
    }

    @Override
    public int removeRange(long lowest, long highest) {
        DataReply reply = access.write(new DataCommand.RemoveRange(name(), access.type(), lowest, highest));
        return Math.toIntExact(((DataReply.Count) reply).value());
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
    public Iterator<Item<K, V>> iterator() {
        return iterate(false);
    }

    @Override
    public Iterator<Item<K, V>> descendingIterator() {
        return iterate(true);
    }

    private Iterator<Item<K, V>> iterate(boolean descending) {
        return new PageIterator<DataQuery.Entry>(last -> access.read(new DataQuery.Ranked(
                                last == null ? null : new DataTable.Rank(last.priority(), last.arrival()), descending))
                        .entries())
                .decoded(
                        entry -> decode(entry.item()),
                        entry -> access.update(entry.key(), DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0));
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }
}
