package io.muster.service.collection;

import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A set that all nodes share. {@code addAll} and {@code clear} are atomic. Iteration reads page by page in no defined
 * order, and is not a snapshot.
 *
 * @param <E> the element type
 */
public interface ReplicatedSet<E> extends Set<E>, ReplicatedObject<ReplicatedSet<E>> {
    /**
     * Adds an element that expires after a time to live. An element that is present gets the new time to live.
     *
     * @param element the element
     * @param ttl the time to live, from 1 millisecond to 100 years
     * @return whether the element is new
     */
    boolean add(E element, Duration ttl);

    /**
     * Watches this set as {@link ReplicatedMap#watch} does. All values are true.
     *
     * @param watcher called by one thread at a time
     * @return a handle that ends the watch when closed
     */
    AutoCloseable watch(Consumer<Change<E, Boolean>> watcher);
}
