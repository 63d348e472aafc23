package io.muster.testing;

import io.muster.testing.nemesis.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/**
 * Reduces a failing seed to a small reproduction. It reruns the seed with fewer faults, fewer simulated clients and a
 * shorter fault phase, and keeps each reduction that still violates the same invariant. It first removes all faults,
 * then whole kinds of faults, then ever smaller chunks of the rest.
 */
public final class Minimiser {
    /**
     * Limits the effort spent on reducing a failed simulation to a smaller one that still fails.
     *
     * @param runs the maximum number of simulations
     * @param time the maximum real time, checked before each simulation
     */
    public record Budget(int runs, Duration time) {
        /**
         * The default limits for reducing a failed simulation to a smaller one: 1,000 reruns and 60 seconds. {@code
         * -Dmuster.sim.minimise} sets the seconds, and 0 turns the reduction off.
         */
        public static final Budget DEFAULT =
                new Budget(1_000, Duration.ofSeconds(Integer.getInteger("muster.sim.minimise", 60)));
    }

    /**
     * The smallest simulation found that fails in the same way as the original one.
     *
     * @param replay the settings that reproduce this smaller simulation
     * @param faults the faults of the minimised run
     * @param before the number of faults in the original run
     * @param failure the failure of the minimised run, with a report on both runs
     */
    public record Minimised(Replay replay, List<Fault> faults, int before, SimFailure failure) {}

    private static final String SPENT = "the time budget ran out, so it may not be minimal";
    private static final String NOT_REPEATED =
            "NOT DETERMINISTIC: the same run ended differently when repeated; something in it "
                    + "does not depend on the seed";
    private static final long[] EXTRA_MILLIS = {1, 250, 500, 1_000, 2_000, 4_000, 8_000};

    private final SwarmRun whole;
    private final Budget budget;
    private final long started = System.nanoTime();
    private SwarmRun best;
    private int runs;

    private Minimiser(SwarmRun whole, Budget budget) {
        this.whole = whole;
        this.budget = budget;
        this.best = whole;
    }

    /**
     * Runs the simulation that {@code replay} describes and, if it fails, reruns it with fewer faults and clients.
     * Returns the smallest run found that violates the same invariant, or empty if the original run passes.
     */
    public static Optional<Minimised> minimise(Replay replay, Budget budget) {
        SwarmRun whole = SwarmRun.attempt(replay);
        return whole.failed().isEmpty() ? Optional.empty() : Optional.of(new Minimiser(whole, budget).search());
    }

    /**
     * Reduces the failing run of a seed and returns the failure of the smallest run found. If the seed passes when
     * repeated, returns an error that reports the nondeterminism.
     */
    static AssertionError smallest(long seed, SimFailure whole) {
        return minimise(Replay.whole(seed), Budget.DEFAULT)
                .<AssertionError>map(Minimised::failure)
                .orElseGet(() -> new AssertionError(whole.getMessage()
                        + "\nNOT DETERMINISTIC: the run did not fail when repeated; something in it does not "
                        + "depend on the seed"));
    }

    private Minimised search() {
        if (!mayContinue()) {
            return found(SPENT);
        }
        if (!fails(exactly()) || best.micros() != whole.micros()) {
            return found(NOT_REPEATED);
        }
        if (!fails(exactly().only(List.of()))) {
            kinds();
        }
        fewerCallers();
        Ddmin.Found<Integer> ddmin = Ddmin.search(numbers(best.faults()), this::faultsIfFailing, this::mayContinue);
        fewerCallers();
        earlierEnd();
        return found(
                switch (ddmin.end()) {
                    case MINIMAL -> "none of the faults can be left out";
                    case BUDGET -> SPENT;
                    case NOT_REPEATED -> NOT_REPEATED;
                });
    }

    private static List<Integer> numbers(List<Fault> faults) {
        return faults.stream().map(Fault::number).toList();
    }

    /**
     * Returns the settings that reproduce the smallest failing simulation found so far. They enable only the faults
     * that were injected before that simulation failed.
     */
    private Replay exactly() {
        return best.replay().only(numbers(best.faults()));
    }

    private boolean mayContinue() {
        return runs < budget.runs && System.nanoTime() - started < budget.time.toNanos();
    }

    /**
     * Runs a simulation with the reduced settings {@code part}, and returns whether it violates the same invariant as
     * the original run. If so, it is recorded as the smallest failing run so far.
     */
    private boolean fails(Replay part) {
        if (!mayContinue()) {
            return false;
        }
        runs++;
        SwarmRun run = SwarmRun.attempt(part);
        boolean same = run.failed().equals(whole.failed());
        if (same) {
            best = run;
        }
        return same;
    }

    private Optional<List<Integer>> faultsIfFailing(List<Integer> part) {
        return fails(best.replay().only(part)) ? Optional.of(numbers(best.faults())) : Optional.empty();
    }

    private void kinds() {
        LinkedHashSet<String> kinds = new LinkedHashSet<>();
        best.faults().forEach(fault -> kinds.add(fault.kind()));
        for (String kind : kinds) {
            List<Fault> others = new ArrayList<>(best.faults());
            if (others.removeIf(fault -> fault.kind().equals(kind))) {
                fails(best.replay().only(numbers(others)));
            }
        }
    }

    private void fewerCallers() {
        for (int most = 1; most < best.clients(); most *= 2) {
            if (fails(exactly().withClients(most))) {
                return;
            }
        }
    }

    /**
     * Tries to reproduce the failure with a shorter fault injection phase. Does nothing if the failure occurs before
     * that phase ends, because the simulation stops at the failure anyway.
     */
    private void earlierEnd() {
        long end = 1_000 * best.replay().faultMillis();
        if (best.micros() < end) {
            return;
        }
        long last = best.faults().stream()
                .mapToLong(Fault::micros)
                .filter(micros -> micros < end)
                .max()
                .orElse(0);
        for (long extra : EXTRA_MILLIS) {
            long millis = last / 1_000 + extra;
            if (millis < best.replay().faultMillis() && fails(exactly().until(millis))) {
                return;
            }
        }
    }

    private Minimised found(String end) {
        Replay replay = exactly();
        // Run it again, so that the report matches the printed command.
        SwarmRun again = SwarmRun.attempt(replay);
        boolean same = again.failed().equals(whole.failed()) && again.micros() == best.micros();
        String summary = String.format(
                "minimised to %d of %d faults, %d of %d callers and %d simulated ms in %d runs and %d s: %s",
                best.faults().size(),
                whole.faults().size(),
                best.clients(),
                whole.clients(),
                best.micros() / 1_000,
                runs,
                Duration.ofNanos(System.nanoTime() - started).toSeconds(),
                same ? end : NOT_REPEATED);
        String report = String.join(
                "\n",
                whole.headline(),
                "repeat with: " + whole.replay().command(),
                summary,
                "repeat the minimised run with: " + replay.command(),
                whole.details(),
                "the minimised run: " + best.headline(),
                best.eventReport());
        return new Minimised(replay, best.faults(), whole.faults().size(), new SimFailure(report, best.broken()));
    }
}
