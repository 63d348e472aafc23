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

    /** Number of the oldest segment. */
    int first() {
        return first;
    }

    /** Number of the active segment. */
    int last() {
        return first + segments.size() - 1;
    }

    Segment segment(int number) {
        return segments.get(number - first);
    }

    void add(Segment next) {
        segments.add(next);
    }

    /** Bytes of the files from a segment up to the active one, which does not count. */
    long bytesBeforeActive(int from) {
        long bytes = 0;
        for (int number = from; number < last(); number++) {
            bytes += segment(number).header().bytes();
        }
        return bytes;
    }

    /** Takes the segments before a number out of the log. */
    List<Segment> dropBefore(int number) {
        List<Segment> old = segments.subList(0, number - first);
        List<Segment> dropped = List.copyOf(old);
        old.clear();
        first = number;
        return dropped;
    }
}
