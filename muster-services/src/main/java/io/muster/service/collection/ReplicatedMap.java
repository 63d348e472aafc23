package io.muster.service.collection;

import java.time.Duration;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A map that all nodes share. Values are copies: changing one does not change the map.
 *
 * <p>{@code putAll} and {@code clear} are atomic. The functions of {@code compute} and {@code merge} run at the caller,
 * and again if another write comes between. Iteration reads page by page in no defined order, and is not a snapshot.
 * {@code put} and {@code putAll} remove an entry's time to live, and all other updates keep it.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public interface ReplicatedMap<K, V> extends ConcurrentMap<K, V>, ReplicatedObject<ReplicatedMap<K, V>> {
    /**
     * Puts an entry that expires after a time to live.
     *
     * @param key the key
     * @param value the value
     * @param ttl the time to live, from 1 millisecond to 100 years
     * @return the previous value, or null
     */
    @Nullable
    V put(K key, V value, Duration ttl);

    /**
     * Puts an entry that expires after a time to live, unless the key is present.
     *
     * @param key the key
     * @param value the value
     * @param ttl the time to live, from 1 millisecond to 100 years
     * @return the present value, or null if the entry was put
     */
    @Nullable
    V putIfAbsent(K key, V value, Duration ttl);

    /**
     * Returns the value of a key, and loads and stores it if it is absent, as a cache does.
     *
     * <p>The callers on one node share one load of a key, and its failure. A load stores nothing if any node has
     * removed the key or cleared the map since it began, and a caller that arrives after that removal does not share
     * it. If the value cannot be stored, the callers get it all the same.
     *
     * @param key the key
     * @param loader runs on the calling thread; it returns null to store nothing
     * @param ttl the time to live of a loaded value, from 1 millisecond to 100 years
     * @return the present or the loaded value, or null if the loader has returned null
     */
    @Nullable
    V get(K key, Function<? super K, ? extends @Nullable V> loader, Duration ttl);

    /**
     * Like {@link #get(Object, Function, Duration)}, but the entry does not expire, and the call returns no value that
     * was not stored. It throws if the store fails, and loads again if the key was removed during the load.
     *
     * @param key the key
     * @param loader runs on the calling thread; it returns null to store nothing
     * @return the stored value, or null if the loader has returned null
     */
    @Override
    @Nullable
    V computeIfAbsent(K key, Function<? super K, ? extends @Nullable V> loader);

    /**
     * Adds to the count of a key in one atomic step. An absent key starts at 0, and gets the time to live. A present
     * key keeps its expiry.
     *
     * @param key the key
     * @param delta the number to add, which may be negative
     * @param ttl the time to live of a new entry, from 1 millisecond to 100 years
     * @return the new count
     * @throws UnsupportedOperationException unless the values of this map are of the type {@code Long}
     * @throws ArithmeticException if the count would overflow
     */
    long increment(K key, long delta, Duration ttl);

    /**
     * Like {@link #merge(Object, Object, BiFunction)}, but an entry that the call creates gets a time to live in the
     * same atomic step. A present key keeps its expiry.
     *
     * @param key the key
     * @param value the value of an absent key, and otherwise the second argument of the function
     * @param function combines the present value with the given one; it returns null to remove the entry
     * @param ttl the time to live of a new entry, from 1 millisecond to 100 years
     * @return the new value, or null
     */
    @Nullable
    V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function, Duration ttl);

    /**
     * Reports this node's content and then every change, in order. A watcher that falls behind gets the content again.
     *
     * @param watcher called by one thread at a time
     * @return a handle that ends the watch when closed
     */
    AutoCloseable watch(Consumer<Change<K, V>> watcher);

    /**
     * Like {@link #watch(Consumer)}, for one key. The content of a reset has that key or is empty.
     *
     * @param key the key, which need not be present
     * @param watcher called by one thread at a time
     * @return a handle that ends the watch when closed
     */
    AutoCloseable watch(K key, Consumer<Change<K, V>> watcher);

    /**
     * Returns a view for use as a cache. Each write of a value through it atomically evicts the least recently written
     * entries beyond a size. Reads do not change that order, and writes through other views evict nothing.
     *
     * @param maxSize the most entries after a write; at least 1
     * @return the view
     */
    ReplicatedMap<K, V> bounded(int maxSize);
}
