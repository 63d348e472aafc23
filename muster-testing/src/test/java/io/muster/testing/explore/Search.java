package io.muster.testing.explore;

import java.util.List;
import java.util.function.Function;

/** Runs the exhaustive search in a mutant's class loader, exchanging only strings with the test. */
public final class Search implements Function<List<String>, String> {
    private static final int STATES_MAX = 2_000_000;

    /** Called by reflection. */
    public Search() {}

    /**
     * Searches two terms of three nodes with one proposal and heartbeats. Returns the violation found, or an empty
     * string. The argument is ignored.
     */
    @Override
    public String apply(List<String> nothing) {
        String violation = new Explorer(new Scope(3, 2, 2, 1, 0, true, STATES_MAX), Fault.NONE)
                .search()
                .violation();
        return violation == null ? "" : violation;
    }
}
