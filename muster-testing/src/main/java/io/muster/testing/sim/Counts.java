package io.muster.testing.sim;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;

/** Named event counters, which show whether a run actually exercised its faults. */
public final class Counts {
    // The counters by name. Each is a one-element array, so that an increment allocates nothing.
    private final Map<String, long[]> counts = new HashMap<>();

    /** Creates empty counters. */
    public Counts() {}

    /** Increments the named counter. */
    public void add(String what) {
        add(what, 1);
    }

    /** Adds to the named counter. */
    public void add(String what, long times) {
        counts.computeIfAbsent(what, _ -> new long[1])[0] += times;
    }

    /** Adds all counts of another run. */
    public void addAll(Counts other) {
        other.counts.forEach((what, times) -> add(what, times[0]));
    }

    /** Returns the value of the named counter, initially 0. */
    public long of(String what) {
        long[] times = counts.get(what);
        return times == null ? 0 : times[0];
    }

    /** Visits all counters in order of name. */
    public void forEach(ObjLongConsumer<String> taker) {
        new TreeMap<>(counts).forEach((what, times) -> taker.accept(what, times[0]));
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        forEach((what, times) -> text.append(String.format("  %-42s %12d%n", what, times)));
        return text.toString();
    }
}
