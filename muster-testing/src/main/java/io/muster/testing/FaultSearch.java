package io.muster.testing;

import io.muster.raft.InvariantViolation;
import io.muster.testing.nemesis.Fault;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Minimises the faults of a failed {@link MusterTest}, as {@link Minimiser} does for a randomized run. */
final class FaultSearch {
    /**
     * How much longer than the original failed test a rerun may take, in simulated time. Reruns skip some faults to
     * find those that cause the failure. A test that waits for the effect of a skipped fault would never end without
     * this limit.
     */
    private static final Duration OVERTIME = Duration.ofMinutes(2);

    /**
     * How long to wait, in real time, for a test rerun to close its CDI containers after it was interrupted for taking
     * too long.
     */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** A rerun that reproduced the failure, with the numbers of its faults and its report. */
    private record Repeated(List<Integer> faults, String report) {}

    private final Rerun test;
    private final Function<Replay, Sim> clusters;
    private final Sim whole;
    private final String symptom;
    private final Minimiser.Budget budget = Minimiser.Budget.DEFAULT;
    private final long deadline = System.nanoTime() + budget.time().toNanos();
    private @Nullable Repeated best;
    private String obstacle = "the test did not fail in the same way when rerun. Something in it does not depend on"
            + " the seed alone: real time, randomness, static fields, or what another extension provides";
    private int runs;

    /**
     * Prepares a search for a minimal set of faults that still makes a failed test fail in the same way.
     *
     * @param clusters starts a new simulated cluster for each rerun of the test
     * @param whole the cluster of the original failed run, already closed
     */
    FaultSearch(Rerun test, Function<Replay, Sim> clusters, Sim whole, Throwable failure) {
        this.test = test;
        this.clusters = clusters;
        this.whole = whole;
        this.symptom = symptomOf(failure);
    }

    /**
     * Returns a string that is equal for two failures of the same kind. For an invariant violation, the string is the
     * invariant's id. For any other failure, it consists of the exception and the stack frames that lie in the test
     * class.
     */
    private String symptomOf(Throwable failure) {
        Throwable what = failure instanceof SimFailure && failure.getCause() != null ? failure.getCause() : failure;
        if (what instanceof InvariantViolation violation) {
            return violation.name();
        }
        // An assertion's message identifies the failure. Other messages contain ids and times that vary with the
        // faults.
        String text = what instanceof AssertionError
                ? what.toString()
                : what.getClass().getName();
        // Strip any simulation report that the message quotes.
        return text.replaceFirst("(?s)\nseed .*", "")
                + Arrays.stream(what.getStackTrace()).filter(test::has).toList();
    }

    /**
     * Reruns the failed test with fewer and fewer faults. Returns a text that lists the smallest set found that still
     * causes the failure, or explains why none was found.
     */
    String report() {
        Ddmin.End end = Ddmin.search(numbers(whole), this::faultsIfFailing, this::mayContinue)
                .end();
        Repeated least = best;
        if (least == null) {
            return "not minimised: " + (mayContinue() ? obstacle : "no run finished in time");
        }
        String verdict;
        if (least.faults.isEmpty()) {
            verdict = "no fault is needed, unless the test asserts the effect of a fault, or static fields "
                    + "or its arguments kept" + " state from the first run";
        } else if (end == Ddmin.End.MINIMAL && mayContinue()) {
            verdict = "none of them can be left out";
        } else {
            verdict = "the time budget ran out, so it may not be minimal";
        }
        return "minimised to " + least.faults.size() + " of " + whole.faults().size() + " faults in " + runs + " runs: "
                + verdict + least.report;
    }

    private static List<Integer> numbers(Sim sim) {
        return sim.faults().stream().map(Fault::number).toList();
    }

    private boolean mayContinue() {
        return runs < budget.runs()
                && deadline - System.nanoTime() > 0
                && !Thread.currentThread().isInterrupted();
    }

    /**
     * Reruns the test with only the faults whose numbers are in {@code part}. Returns the numbers of the injected
     * faults if the original failure recurs, and empty otherwise. The test runs on a separate thread, so that the
     * search can give up on a test that hangs.
     */
    private Optional<List<Integer>> faultsIfFailing(List<Integer> part) {
        runs++;
        FutureTask<Optional<Repeated>> run = new FutureTask<>(() -> failing(part));
        Thread thread = Thread.ofPlatform().daemon().name("muster-minimise").start(run);
        try {
            if (thread.join(Duration.ofNanos(deadline - System.nanoTime()))) {
                Optional<Repeated> failed = run.get();
                best = failed.orElse(best);
                return failed.map(Repeated::faults);
            }
            thread.interrupt();
            thread.join(GRACE);
        } catch (ExecutionException e) {
            obstacle = "the test could not be run again: " + e.getCause();
        } catch (InterruptedException e) {
            thread.interrupt();
            Thread.currentThread().interrupt();
        }
        return Optional.empty();
    }

    private Optional<Repeated> failing(List<Integer> part) {
        try (Sim sim = clusters.apply(whole.replay().only(part))) {
            sim.endAt(whole.now().plus(OVERTIME));
            Throwable failure = test.runOn(sim);
            return failure != null && symptomOf(failure).equals(symptom)
                    ? Optional.of(new Repeated(numbers(sim), sim.report("")))
                    : Optional.empty();
        }
    }
}
