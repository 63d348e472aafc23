package io.muster.service.mixed;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts faults and outcomes, to show that the seeds exercise what they claim to. Thread-safe. */
final class Tally {
    private final Map<String, Integer> counts = new TreeMap<>();

    /** Declares events that must occur. */
    synchronized void expect(List<String> events) {
        events.forEach(event -> counts.putIfAbsent(event, 0));
    }

    synchronized void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    /** Returns the expected events that have not occurred. */
    synchronized List<String> missing() {
        return counts.keySet().stream().filter(event -> counts.get(event) == 0).toList();
    }

    @Override
    public synchronized String toString() {
        return counts.toString();
    }
}
