package io.muster.testing;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Delta debugging: reduces a list to a small sublist that still fails, by removing ever smaller chunks. No single
 * element can be removed from the result.
 *
 * @param <T> type of the elements
 */
final class Ddmin<T> {
    /**
     * The result of a search.
     *
     * @param <T> type of the elements
     * @param part the smallest failing sublist found, or the whole list if the failure did not recur
     * @param tries number of test runs
     * @param end the reason why the search ended
     */
    record Found<T>(List<T> part, int tries, End end) {}

    /** The reason why the search for a minimal failing sublist ended. */
    enum End {
        /** Removing any single element from the result makes the failure disappear. */
        MINIMAL,
        /** The search reached its caller's limit and stopped early, so the result may not be minimal. */
        BUDGET,
        /** The search could not start, because the test passed when it was rerun with the complete input list. */
        NOT_REPEATED
    }

    private final Function<List<T>, Optional<List<T>>> failing;
    private final BooleanSupplier budget;
    private final Set<List<T>> tried = new HashSet<>();
    private int tries;
    private boolean spent;
    private List<T> current = List.of();

    private Ddmin(Function<List<T>, Optional<List<T>>> failing, BooleanSupplier budget) {
        this.failing = failing;
        this.budget = budget;
    }

    /**
     * Searches for a minimal failing sublist.
     *
     * @param <T> the type of the elements, which must be distinct
     * @param all a list that is expected to fail
     * @param failing tests a sublist; returns the elements that the failing run used, or empty if it passed
     * @param budget asked before each try; false ends the search
     */
    static <T> Found<T> search(List<T> all, Function<List<T>, Optional<List<T>>> failing, BooleanSupplier budget) {
        return new Ddmin<>(failing, budget).run(all);
    }

    private Found<T> run(List<T> all) {
        if (!fails(all)) {
            return new Found<>(List.copyOf(all), tries, spent ? End.BUDGET : End.NOT_REPEATED);
        }
        // Try the empty list first, because many failures need no fault at all.
        fails(List.of());
        int chunk = (current.size() + 1) / 2;
        while (chunk > 0 && !spent && !current.isEmpty()) {
            boolean smaller = sweep(chunk);
            if (chunk == 1 && !smaller) {
                break;
            }
            chunk = Math.min(Math.max(1, chunk / 2), (current.size() + 1) / 2);
        }
        return new Found<>(current, tries, spent ? End.BUDGET : End.MINIMAL);
    }

    /**
     * Tries to remove each run of {@code chunk} consecutive elements from the current list, and keeps a removal if the
     * test still fails. Returns whether the list became shorter.
     */
    private boolean sweep(int chunk) {
        boolean smaller = false;
        int start = 0;
        while (start < current.size() && !spent) {
            List<T> rest = new ArrayList<>(current.subList(0, start));
            rest.addAll(current.subList(Math.min(current.size(), start + chunk), current.size()));
            if (fails(rest)) {
                // The next chunk has moved to the current position.
                smaller = true;
            } else {
                start += chunk;
            }
        }
        return smaller;
    }

    /**
     * Runs the test on a sublist and returns true if the test fails. The elements that the failing run used then become
     * the best result so far. Returns false without running the test if the sublist was tried before or the search has
     * reached its limit.
     */
    private boolean fails(List<T> part) {
        if (!tried.add(part)) {
            return false;
        }
        if (!budget.getAsBoolean()) {
            spent = true;
            return false;
        }
        tries++;
        Optional<List<T>> mattered = failing.apply(part);
        mattered.ifPresent(elements -> current = List.copyOf(elements));
        return mattered.isPresent();
    }
}
