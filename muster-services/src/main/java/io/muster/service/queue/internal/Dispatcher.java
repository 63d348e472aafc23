package io.muster.service.queue.internal;

import io.muster.service.queue.QueueLimits;
import io.muster.service.queue.Rate;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the next ticket of one queue, in logarithmic time. It is derived from the rows of {@link QueueState}, and its
 * content does not depend on the order in which they were added.
 */
final class Dispatcher {
    private static final Comparator<Key> BY_TURN = Comparator.<Key, Integer>comparing(
                    key -> key.waiting.first().priority(), Comparator.reverseOrder())
            .thenComparingLong(key -> key.turn)
            .thenComparing(key -> key.name);

    private final Map<String, Key> keys = new HashMap<>();

    /** The keys that have a waiting ticket and are within their own limits. */
    private final TreeSet<Key> eligible = new TreeSet<>(BY_TURN);

    /** The tickets that have a permit. */
    final TreeSet<TicketId> holders = new TreeSet<>();

    /** The rows of {@code QueueState} that count the spent rate credits that have not returned yet. */
    final TreeSet<QueueState.Spent> spent = new TreeSet<>();

    /**
     * The rate credits of the whole queue that are in use: granted, or spent and not returned yet. A rate has one
     * credit for each start that it allows in a period.
     */
    long credits;

    private @Nullable QueueLimits limits;

    /** The work of one queue key. */
    static final class Key {
        final String name;
        final TreeSet<Place> waiting = new TreeSet<>();
        long turn;
        long running;
        long credits;

        Key(String name) {
            this.name = name;
        }

        boolean hasTickets() {
            return running > 0 || !waiting.isEmpty();
        }
    }

    /** Updates the entry of a queue key, and its membership in {@code eligible}. */
    void change(String name, Consumer<Key> change) {
        Key key = keys.computeIfAbsent(name, Key::new);
        if (!key.waiting.isEmpty()) {
            eligible.remove(key);
        }
        change.accept(key);
        if (mayStart(key)) {
            eligible.add(key);
        } else if (!key.hasTickets() && key.turn == 0 && key.credits == 0) {
            keys.remove(name);
        }
    }

    private boolean mayStart(Key key) {
        return limits != null
                && !key.waiting.isEmpty()
                && within(key.running, limits.keyConcurrency(), key.credits, limits.keyRate());
    }

    private static boolean within(long running, int concurrency, long credits, @Nullable Rate rate) {
        return (concurrency == 0 || running < concurrency) && (rate == null || credits < rate.permits());
    }

    /** Sets the limits of the queue. With null, as for a paused queue, no ticket is chosen. */
    void limit(@Nullable QueueLimits next) {
        limits = next;
        eligible.clear();
        keys.values().stream().filter(this::mayStart).forEach(eligible::add);
    }

    /** Returns the ticket that gets the next permit, or null if there is no such ticket or no permit. */
    @Nullable
    TicketId next() {
        boolean free = limits != null && within(holders.size(), limits.concurrency(), credits, limits.rate());
        return free && !eligible.isEmpty() ? eligible.first().waiting.first().id() : null;
    }

    /** Returns whether work waits for the concurrency of the queue. In a paused queue it does not. */
    boolean isFull() {
        return limits != null && !eligible.isEmpty() && !within(holders.size(), limits.concurrency(), 0, null);
    }

    /** Returns whether the work of a queue key waits for the concurrency of that key. */
    boolean isFull(String name) {
        Key key = keys.get(name);
        return limits != null
                && key != null
                && !key.waiting.isEmpty()
                && !within(key.running, limits.keyConcurrency(), 0, null);
    }

    boolean hasTickets(String name) {
        Key key = keys.get(name);
        return key != null && key.hasTickets();
    }

    boolean hasTickets() {
        return keys.values().stream().anyMatch(Key::hasTickets);
    }

    boolean isEmpty() {
        return limits == null && keys.isEmpty() && spent.isEmpty();
    }
}
