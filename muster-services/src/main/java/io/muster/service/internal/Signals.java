package io.muster.service.internal;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Wakes the queries that wait on this node for a change with a certain key. This class is thread-safe.
 *
 * @param <K> the type of the keys
 */
public final class Signals<K> {
    /**
     * The waiting threads by key. The lists are immutable, so that a notice takes no lock that a virtual thread may
     * hold.
     */
    private final Map<K, List<Wakeup>> waiting = new ConcurrentHashMap<>();

    /** Starts to pass the signals of a key to a waiting thread, and returns the action that ends it. */
    public Runnable add(K key, Wakeup wakeup) {
        waiting.merge(
                key,
                List.of(wakeup),
                (all, one) -> Stream.concat(all.stream(), one.stream()).toList());
        return () -> waiting.computeIfPresent(
                key,
                (_, all) -> all.size() == 1
                        ? null
                        : all.stream().filter(other -> !other.equals(wakeup)).toList());
    }

    /** Wakes the threads that wait for a key. */
    public void signal(K key) {
        waiting.getOrDefault(key, List.of()).forEach(Wakeup::signal);
    }
}
