package io.muster.service.collection;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;

/**
 * A map from keys to sets of values that all nodes share. Values are compared by their bytes, so they must be of a type
 * that a key can have. Iteration reads the pairs page by page, grouped by key, and is not a snapshot.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public interface ReplicatedMultimap<K, V>
        extends Iterable<Map.Entry<K, V>>, ReplicatedObject<ReplicatedMultimap<K, V>> {
    /** Adds a pair, and returns whether it is new. If the pair is present, its time to live is removed. */
    boolean put(K key, V value);

    /** Adds a pair or renews its time to live, of 1 millisecond to 100 years, and returns whether it is new. */
    boolean put(K key, V value, Duration ttl);

    /** Adds several values to a key atomically, and returns the number of new ones. */
    int putAll(K key, Collection<? extends V> values);

    /** Returns an unmodifiable copy of the values of a key, which is empty for an absent key. */
    Set<V> get(K key);

    /** Returns whether a key has any value. */
    boolean containsKey(K key);

    /** Returns whether a key has this value. */
    boolean contains(K key, V value);

    /** Removes a pair, and returns whether it was present. */
    boolean remove(K key, V value);

    /** Removes all values of a key atomically, and returns their number. */
    int removeAll(K key);

    /** Returns an unmodifiable copy of the keys, which is made by iteration. */
    Set<K> keySet();

    /** Returns the number of pairs. */
    int size();

    /** Removes all pairs. */
    void clear();
}
