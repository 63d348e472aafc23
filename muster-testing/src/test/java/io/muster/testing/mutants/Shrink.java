package io.muster.testing.mutants;

import io.muster.testing.Replay;
import io.muster.testing.Seeds;
import io.muster.testing.SimFailure;
import io.muster.testing.SwarmRun;
import java.util.List;
import java.util.function.Function;

/**
 * Runs seeds against a mutant, and repeats a failure with the command from its report. It runs in the mutant's class
 * loader and exchanges only strings with the test.
 */
public final class Shrink implements Function<List<String>, String> {
    static final String SMALL = "repeat the minimised run with: ";

    /** Called by reflection. */
    public Shrink() {}

    /**
     * Runs seeds until one fails, or replays a minimised run.
     *
     * @param ask the first seed and the number of seeds, or the command from a report
     * @return the failure report, preceded by the invariant's id for a replay; empty if nothing failed
     */
    @Override
    public String apply(List<String> ask) {
        return ask.size() == 1 ? repeated(Replay.of(ask.getFirst())) : report(ask);
    }

    private static String report(List<String> range) {
        long from = Long.parseLong(range.getFirst());
        for (long seed = from; seed < from + Long.parseLong(range.get(1)); seed++) {
            List<AssertionError> failures = Seeds.run(seed, 1, 1).failures();
            if (!failures.isEmpty()) {
                return String.valueOf(failures.getFirst().getMessage());
            }
        }
        return "";
    }

    private static String repeated(Replay replay) {
        try {
            SwarmRun.run(replay);
            return "";
        } catch (SimFailure failure) {
            return failure.id() + " " + failure.getMessage();
        }
    }
}
