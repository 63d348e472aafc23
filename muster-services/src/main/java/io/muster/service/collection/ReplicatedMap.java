package io.muster.service.collection;

import java.time.Duration;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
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
