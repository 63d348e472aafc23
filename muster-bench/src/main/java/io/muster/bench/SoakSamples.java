package io.muster.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** What {@link SoakBenchmark} has measured in one third of its jobs. Sizes are means of the nodes. */
final class SoakSamples {
    final List<Double> heap = new ArrayList<>();
    final List<Double> disk = new ArrayList<>();
    final List<Double> threads = new ArrayList<>();
    /** The 99th percentile of the latency in each window. */
    final List<Double> p99 = new ArrayList<>();

    private final long[] latencies = new long[SoakNode.LATENCY_MAX + 1];

    /** Adds the latencies of one window, as counts by milliseconds. */
    void addWindow(long[] counts) {
        p99.add(p99(counts));
        Arrays.setAll(latencies, millis -> latencies[millis] + counts[millis]);
    }

    /** Returns the 99th percentile of the latencies of all windows. */
    double overallP99() {
        return p99(latencies);
    }

    private static double p99(long[] counts) {
        long above = Arrays.stream(counts).sum() / 100;
        int millis = counts.length - 1;
        while (millis > 0 && counts[millis] <= above) {
            above -= counts[millis--];
        }
        return millis;
    }

    /** Returns the value that a share of the values does not exceed. */
    static double quantile(List<Double> values, double share) {
        return values.stream().sorted().toList().get((int) Math.ceil(share * values.size()) - 1);
    }
}
