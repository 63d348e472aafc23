package io.muster.bench;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Warms up a measurement in this process, and summarizes its rounds. */
final class Rounds {
    /** The shards have been balanced by then. */
    private static final int WARM_UP_MIN_SECONDS = 15;

    private static final int WARM_UP_MAX_SECONDS = 60;
    private static final int SETTLED_SECONDS = 3;

    private Rounds() {}

    /**
     * Repeats a second of load until the compilers have been busy for under a tenth of each of three seconds, and
     * prints the rate of each second.
     */
    static void warmUp(String name, Callable<? extends Number> second) throws Exception {
        CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        List<Long> series = new ArrayList<>();
        int quiet = 0;
        while (series.size() < (quiet >= SETTLED_SECONDS ? WARM_UP_MIN_SECONDS : WARM_UP_MAX_SECONDS)) {
            long before = compilers.getTotalCompilationTime();
            series.add(second.call().longValue());
            quiet = compilers.getTotalCompilationTime() - before < 100 ? quiet + 1 : 0;
        }
        System.out.println(
                "warm-up of " + name + (quiet >= SETTLED_SECONDS ? "" : ", still compiling") + ": " + series);
    }

    /** Returns the median with the range. */
    static String summary(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "%.2f (%.2f to %.2f)",
                sorted.get((sorted.size() - 1) / 2),
                sorted.getFirst(),
                sorted.getLast());
    }
}
