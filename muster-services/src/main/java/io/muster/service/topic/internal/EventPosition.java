package io.muster.service.topic.internal;

import java.util.Comparator;

/**
 * Identifies an event of a group, in the same way on all replicas. Log time comes first, because a restored cluster
 * uses log indexes again.
 */
record EventPosition(long millis, long index, int ordinal) implements Comparable<EventPosition> {
    static final EventPosition START = new EventPosition(0, 0, 0);

    private static final Comparator<EventPosition> ORDER = Comparator.comparingLong(EventPosition::millis)
            .thenComparingLong(EventPosition::index)
            .thenComparingInt(EventPosition::ordinal);

    @Override
    public int compareTo(EventPosition other) {
        return ORDER.compare(this, other);
    }
}
