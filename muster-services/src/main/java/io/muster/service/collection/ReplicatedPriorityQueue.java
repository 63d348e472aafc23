package io.muster.service.collection;

import java.util.Collection;
import java.util.Iterator;
import java.util.Optional;

/**
 * A queue of keyed items that all nodes share, sorted by priority and then by arrival. Iteration ascends page by page
 * and is not a snapshot.
 *
 * <p>If a newer build has extended the value type, a node of the older build polls with a read and a write. Such a poll
 * may miss a concurrent change.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public interface ReplicatedPriorityQueue<K, V>
        extends Iterable<ReplicatedPriorityQueue.Item<K, V>>, ReplicatedObject<ReplicatedPriorityQueue<K, V>> {
    /**
     * An item of a queue.
     *
     * @param <K> the key type
     * @param <V> the value type
     * @param key the key, which is unique in the queue
     * @param value the value
     * @param priority the priority
     */
    record Item<K, V>(K key, V value, long priority) {}

    /** Adds an item or replaces the one with its key. It keeps its place if its priority stays the same. */
    void put(K key, V value, long priority);

    /**
     * Adds an item like {@link #put(Object, Object, long)}, and evicts the lowest one if the queue is then too long.
     *
     * @param key the key
     * @param value the value
     * @param priority the priority
     * @param capacity the size above which one item is evicted; at least 1
     * @return the evicted item, which may be the new one
     */
    Optional<Item<K, V>> put(K key, V value, long priority, int capacity);

    /** Changes the priority of an item, and returns whether the queue has the key. */
    boolean updatePriority(K key, long priority);

    /** Returns the item with a key. */
    Optional<Item<K, V>> find(K key);

    /** Removes and returns the item with a key. */
    Optional<Item<K, V>> remove(K key);

    /** Returns the earliest item with the lowest priority. */
    Optional<Item<K, V>> peekMin();

    /** Returns the earliest item with the highest priority. */
    Optional<Item<K, V>> peekMax();

    /** Removes and returns the earliest item with the lowest priority. No two callers get the same item. */
    Optional<Item<K, V>> pollMin();

    /** Removes and returns the earliest item with the highest priority. No two callers get the same item. */
    Optional<Item<K, V>> pollMax();

    /** Removes all items whose priority is between two inclusive bounds, and returns their number. */
    int removeRange(long lowest, long highest);

    /** Returns the number of items. */
    int size();

    /** Removes all items. */
    void clear();

    /** Adds or replaces several items atomically. They arrive in the order of the collection. */
    void putAll(Collection<Item<K, V>> items);

    /** Changes the value of an item, which keeps its place, and returns whether the queue has the key. */
    boolean updateValue(K key, V value);

    /** Changes the value of an item if it is the expected one, and returns whether it was. The item keeps its place. */
    boolean compareAndSet(K key, V expected, V value);

    /** Returns an iterator in the reverse order of {@link #iterator()}. */
    Iterator<Item<K, V>> descendingIterator();
}
