package io.muster.testing.combined;

import io.muster.testing.scale.SeedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Runs {@link CombinedRun} for a range of seeds, and sums up the failures and the coverage. */
final class CombinedSeeds {
    private static final int LINE_MAX = 220;

    final Coverage.Totals totals = new Coverage.Totals();
    private final SortedMap<String, List<Long>> failures = new TreeMap<>();
    private AssertionError firstFailure;
    private long virtualMillis;

    /** Takes the first seed and the number of seeds. A single seed prints its timeline, also if it passes. */
    public static void main(String[] args) {
        Logger.getLogger("").getHandlers()[0].setLevel(Level.OFF);
        long first = Long.parseLong(args[0]);
        long count = args.length > 1 ? Long.parseLong(args[1]) : 1;
        CombinedSeeds seeds = new CombinedSeeds();
        seeds.run(first, count);
        System.exit(seeds.failures.isEmpty() ? 0 : 1);
    }

    /** Prints a line for each seed that fails, and then a summary. */
    void run(long first, long count) {
        long began = System.nanoTime();
        Duration processorBefore = processorTime();
        for (long seed = first; seed < first + count; seed++) {
            runOne(seed, count == 1);
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        System.out.printf(
                Locale.ROOT,
                "%d seeds with %d virtual seconds in %.1f s, with %d s of processor time; %d failed%n",
                count,
                virtualMillis / 1_000,
                seconds,
                processorTime().minus(processorBefore).toSeconds(),
                failures.values().stream().mapToInt(List::size).sum());
        failures.forEach((kind, seeds) -> System.out.println(
                "  " + seeds.size() + " x " + kind + ": " + seeds.subList(0, Math.min(12, seeds.size()))));
        if (count > 1) {
            System.out.println("reached: " + totals.situations());
            System.out.println(totals.pairsThatNeverMet().size() + " pairs never met; the rarest, with their seeds: "
                    + totals.pairs().subList(0, 12));
        }
    }

    private static Duration processorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private void runOne(long seed, boolean verbose) {
        try (CombinedRun run = new CombinedRun(seed)) {
            try {
                run.runRounds();
                System.out.print(verbose ? run.report() : "");
            } catch (Violation violation) {
                record(seed, run, violation, verbose);
            }
            totals.add(run.coverage);
            virtualMillis += run.agenda.now();
        }
    }

    private void record(long seed, CombinedRun run, Violation violation, boolean verbose) {
        failures.computeIfAbsent(violation.kind(), kind -> new ArrayList<>()).add(seed);
        String line = "seed " + seed + ": " + violation.getMessage().replace('\n', ' ');
        if (firstFailure == null) {
            String repeat = SeedRange.command("CombinedRunTest", seed);
            firstFailure = new AssertionError(line + "\nrepeat it with\n" + repeat + "\n" + run.report(), violation);
        }
        if (verbose) {
            System.out.print(run.report());
            if (violation.getCause() != null) {
                violation.getCause().printStackTrace(System.out);
            }
        }
        System.out.println(verbose ? line : line.substring(0, Math.min(line.length(), LINE_MAX)));
    }

    /** Throws the first failure, with its timeline and the command that repeats it. */
    void assertPassed() {
        if (firstFailure != null) {
            throw firstFailure;
        }
    }
}
