package io.muster.service.queue.internal;

/**
 * The position of a waiting ticket among those of its queue key: by priority, and then by the time at which the work
 * was due.
 */
record Place(int priority, long order, TicketId id) implements Comparable<Place> {
    @Override
    public int compareTo(Place other) {
        if (priority != other.priority) {
            return Integer.compare(other.priority, priority);
        }
        return order != other.order ? Long.compare(order, other.order) : id.compareTo(other.id);
    }
}
