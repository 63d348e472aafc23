package io.muster.log;

import java.util.ArrayList;
import java.util.List;

/**
 * The ordered list of the log's segments, from the oldest to the active one. A segment's number does not change when
 * older ones are removed. Never empty; confined to the log thread.
 */
final class Chain {
    private final List<Segment> segments;
    private int first;

    Chain(List<Segment> segments) {
        this.segments = new ArrayList<>(segments);
    }

    /** Returns the number of the oldest segment. */
    int first() {
        return first;
    }

    /** Returns the number of the newest log segment, the one being written. */
    int last() {
        return first + segments.size() - 1;
    }

    Segment segment(int number) {
        return segments.get(number - first);
    }

    void add(Segment next) {
        segments.add(next);
    }

    /**
     * Returns the total size in bytes of the log segments numbered {@code from} or higher, excluding the one being
     * written.
     */
    long bytesBeforeActive(int from) {
        long bytes = 0;
        for (int number = from; number < last(); number++) {
            bytes += segment(number).header().bytes();
        }
        return bytes;
    }

    /** Removes and returns the segments whose number is lower than the given one. */
    List<Segment> dropBefore(int number) {
        List<Segment> old = segments.subList(0, number - first);
        List<Segment> dropped = List.copyOf(old);
        old.clear();
        first = number;
        return dropped;
    }
}
