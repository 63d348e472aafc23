package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.service.collection.ReplicatedPriorityQueue;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.builds.Unreadable;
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

    private Optional<Item<K, V>> item(DataReply reply, Function<Bytes, V> decoder) {
        return reply instanceof DataReply.Item item
                ? Optional.of(new Item<>(keys.decode(item.key()), decoder.apply(item.value()), item.priority()))
                : Optional.empty();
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
        return item(
                access.write(
                        new DataCommand.Offer(name(), access.type(), encodedKey, encodedValue, priority, capacity)),
                values::decodeRemoved);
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
        return item(first(new DataQuery.Find(keys.encode(key))), values::decode);
    }

    private DataReply first(DataQuery query) {
        DataQuery.Entry first = access.read(query).first();
        return first == null ? new DataReply.Done() : first.item();
    }

    @Override
    public Optional<Item<K, V>> remove(K key) {
        return access.update(keys.encode(key), DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0)
                        instanceof DataReply.Item item
                ? Optional.of(new Item<>(key, values.decodeRemoved(item.value()), item.priority()))
                : Optional.empty();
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
        return item(end(highest), values::decode);
    }

    private DataReply end(boolean highest) {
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
        if (values.outdated()) {
            return pollIfReadable(highest);
        }
        DataReply reply = access.write(new DataCommand.Poll(name(), access.type(), highest));
        if (reply instanceof DataReply.Item taken) {
            try {
                values.requireWhole(taken.value());
            } catch (Unreadable newer) {
                // This node did not know of the newer build before it took the item. Put the item back, unless a later
                // put has stored its key again.
                if (access.at(Consistency.LINEARIZABLE).find(taken.key()) == null) {
                    access.write(new DataCommand.Offer(
                            name(), access.type(), taken.key(), taken.value(), taken.priority(), Integer.MAX_VALUE));
                }

                throw newer;
            }
        }
        return item(reply, values::decodeRemoved);
    }

    /**
     * Removes the first item if this build can read it whole. The removal is conditional on the value that was checked,
     * so that no unreadable item leaves the queue.
     */
    private Optional<Item<K, V>> pollIfReadable(boolean highest) {
        access.checkWritable();
        Runnable limit = access.contentionLimit();
        QueueView<K, V> current = new QueueView<>(access.at(Consistency.LINEARIZABLE), keys, values);
        while (current.end(highest) instanceof DataReply.Item first) {
            values.requireWhole(first.value());
            if (access.swap(first.key(), first.value(), null) instanceof DataReply.Item taken) {
                return item(new DataReply.Item(first.key(), taken.value(), taken.priority()), values::decodeRemoved);
            }
            limit.run();
        }
        return Optional.empty();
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
                        entry -> item(entry.item(), values::decode).orElseThrow(),
                        entry -> access.update(entry.key(), DataCommand.Condition.ALWAYS, Bytes.EMPTY, null, 0));
    }

    @Override
    public String toString() {
        return access.type() + " " + name();
    }
}
