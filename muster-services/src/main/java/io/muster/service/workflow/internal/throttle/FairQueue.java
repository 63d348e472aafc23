package io.muster.service.workflow.internal.throttle;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses which waiter gets a free slot, so that one kind of work leaves room for the others. The kind that holds the
 * fewest slots goes first, and equal ones go in the order of arrival. Not thread-safe.
 *
 * @param <T> the type of the waiters
 */
public final class FairQueue<T> {
    /**
     * A kind takes a slot only while it holds fewer than this many for each free one. One kind thus leaves a ninth of
     * the slots free, and each further kind leaves some, so that new work need not wait for long work to end.
     */
    private static final int HELD_PER_FREE = 8;

    private final Map<String, Integer> held = new HashMap<>();

    /** The waiters of each kind that has some, with their numbers of arrival. */
    private final Map<String, LinkedHashMap<T, Long>> waiting = new HashMap<>();

    private long arrivals;
    private int size;

    /** Adds a waiter, unless it waits already. */
    public void add(String kind, T waiter) {
        if (waiting.computeIfAbsent(kind, _ -> new LinkedHashMap<>()).putIfAbsent(waiter, arrivals++) == null) {
            size++;
        }
    }

    /** Removes a waiter, and returns whether it was waiting. */
    public boolean remove(String kind, T waiter) {
        Map<T, Long> ofKind = waiting.get(kind);
        if (ofKind == null || ofKind.remove(waiter) == null) {
            return false;
        }
        if (ofKind.isEmpty()) {
            waiting.remove(kind);
        }
        size--;
        return true;
    }

    /** Records a change in the number of slots that a kind holds. */
    public void count(String kind, int change) {
        held.merge(kind, change, (count, more) -> count + more == 0 ? null : count + more);
    }

    /** Removes and returns the waiter that may take one of the free slots, or null. The caller counts that slot. */
    public @Nullable T poll(int free) {
        String chosen = null;
        Map.Entry<T, Long> next = null;
        int fewest = 0;
        for (var kind : waiting.entrySet()) {
            int count = held.getOrDefault(kind.getKey(), 0);
            Map.Entry<T, Long> first = kind.getValue().firstEntry();
            if (next == null || count < fewest || (count == fewest && first.getValue() < next.getValue())) {
                chosen = kind.getKey();
                next = first;
                fewest = count;
            }
        }
        if (chosen == null || next == null || fewest >= HELD_PER_FREE * free) {
            return null;
        }
        remove(chosen, next.getKey());
        return next.getKey();
    }

    /** Returns the number of waiters. */
    public int size() {
        return size;
    }
}
