package io.muster.testing.explore;

import java.util.List;
import java.util.function.Function;

/** Runs the exhaustive search in a mutant's class loader, exchanging only strings with the test. */
public final class Search implements Function<List<String>, String> {
    private static final int STATES_MAX = 2_000_000;

    /** Called by reflection. */
    public Search() {}

    /**
     * Searches two terms of three nodes with a proposal, and with heartbeats that tell what is committed.
     *
     * @param nothing not looked at
     * @return the invariant that was found broken, and how; empty if none was
     */
    @Override
    public String apply(List<String> nothing) {
        String violation = new Explorer(new Scope(3, 2, 2, 1, 0, true, STATES_MAX), Fault.NONE)
                .search()
                .violation();
        return violation == null ? "" : violation;
    }
}
