package io.muster.testing.linear;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The cache of configurations that a search has visited (Lowe's memoization). A configuration consists of the completed
 * operations that are already ordered, the resulting state, and the operations of unknown outcome that were used. It
 * also counts as visited if it differs from a visited one only by using a superset of unknown operations, because it
 * then cannot explain more.
 *
 * <p>The set of completed operations is represented by a 128-bit fingerprint, built from a random number for each
 * operation. A collision would make the search skip a configuration; with two million configurations the probability is
 * below 1 in 10<sup>25</sup>. State and unknown operations are compared exactly.
 */
final class Seen<S> {
    private record Where<S>(long high, long low, S state) {}

    private static final List<Chosen> NOTHING_CHOSEN = List.of(Chosen.NONE);

    private final Map<Where<S>, List<Chosen>> configurations = new HashMap<>();
    private int size;
    private long compared;

    /** Returns the number of cached search states. */
    int size() {
        return size;
    }

    long compared() {
        return compared;
    }

    /**
     * Records a search state as visited, and returns true if it still needs to be explored. {@code high} and {@code
     * low} form a hash of the completed operations ordered so far. {@code chosen} holds the operations of unknown
     * outcome that are assumed to have taken effect.
     *
     * <p>Returns false if an earlier visit had the same hash and model state, and needed no unknown-outcome operation
     * outside {@code chosen}.
     */
    boolean add(long high, long low, S state, Chosen chosen) {
        Where<S> where = new Where<>(high, low, state);
        List<Chosen> known = configurations.get(where);
        if (known == null) {
            configurations.put(where, chosen == Chosen.NONE ? NOTHING_CHOSEN : List.of(chosen));
            size++;
            return true;
        }
        compared += known.size();
        for (Chosen each : known) {
            if (each.within(chosen)) {
                return false;
            }
        }
        List<Chosen> more = new ArrayList<>(known);
        more.removeIf(chosen::within);
        more.add(chosen);
        size += more.size() - known.size();
        configurations.put(where, more);
        return true;
    }
}
