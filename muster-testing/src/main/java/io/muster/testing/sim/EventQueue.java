package io.muster.testing.sim;

import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The event queue of the simulator, ordered by time, then tie-breaker, then insertion. Most new events are due very
 * soon, so they go into a linked list with constant-time removal. Only later events go into a heap.
 */
final class EventQueue {
    private static final int NEAR = 16;

    private static final class Event {
        private final long time;
        // The tie-breaker in the high 32 bits, the event number in the low 32 bits.
        private final long order;
        private final Runnable action;
        private @Nullable Event next;

        Event(long time, long order, Runnable action) {
            this.time = time;
            this.order = order;
            this.action = action;
        }

        boolean before(Event other) {
            return time < other.time || (time == other.time && order < other.order);
        }
    }

    private static final Comparator<Event> ORDER =
            (a, b) -> a.time == b.time ? Long.compare(a.order, b.order) : Long.compare(a.time, b.time);

    private final PriorityQueue<Event> far = new PriorityQueue<>(ORDER);
    // The earliest event, which is the head of the linked list.
    private @Nullable Event first;
    private int number;

    boolean isEmpty() {
        return first == null;
    }

    /** Returns the time of the earliest event. The queue must not be empty. */
    long firstTime() {
        return Objects.requireNonNull(first).time;
    }

    void add(long time, int tie, Runnable action) {
        Event event = new Event(time, ((long) tie << 32) | (number++ & 0xFFFF_FFFFL), action);
        Event at = first;
        if (at == null || event.before(at)) {
            push(event);
            return;
        }
        for (int i = 0; i < NEAR; i++) {
            Event next = at.next;
            if (next == null || event.before(next)) {
                event.next = next;
                at.next = event;
                return;
            }
            at = next;
        }
        far.add(event);
    }

    /** Removes the earliest event and returns its action. The queue must not be empty. */
    Runnable removeFirst() {
        Event taken = Objects.requireNonNull(first);
        first = taken.next;
        // Otherwise an event in the old generation would keep all later ones from being collected.
        taken.next = null;
        Event other = far.peek();
        if (other != null && (first == null || other.before(first))) {
            push(far.remove());
        }
        return taken.action;
    }

    private void push(Event earliest) {
        earliest.next = first;
        first = earliest;
    }
}
