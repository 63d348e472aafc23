package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.HdrHistogram.Histogram;

/**
 * Measures the latency of writes that arrive at a fixed rate on all three nodes, while the nodes take snapshots.
 *
 * <p>Arguments: a directory for data, then optionally the number of rounds, the seconds of a sample, the writes per
 * second and the systems (separated by commas).
 */
public final class LatencyComparison {
    private static final Duration WARM_UP = Duration.ofSeconds(12);
    private static final Duration LEAD_IN = Duration.ofMillis(500);
    private static final List<Double> PERCENTILES = List.of(50.0, 99.0, 99.9);
    private static final List<Entrant> SUPPORTED = List.of(Entrant.BEAN, Entrant.BASELINE_BEAN, Entrant.JGROUPS);

    /** One system, and what it has shown so far. */
    private static final class Run {
        private final ProcessCluster cluster;
        private final List<Histogram> rounds = new ArrayList<>();
        private long snapshots;

        Run(ProcessCluster cluster) {
            this.cluster = cluster;
        }

        void measure(int rate, Duration length) throws IOException {
            long before = cluster.snapshots();
            rounds.add(cluster.arrivals(rate, LEAD_IN, length));
            snapshots += cluster.snapshots() - before;
        }

        String cells() {
            StringBuilder cells = new StringBuilder();
            for (double percentile : PERCENTILES) {
                Results.Series millis = new Results.Series(rounds.stream()
                        .map(each -> each.getValueAtPercentile(percentile) / 1e6)
                        .toList());
                cells.append(String.format(
                        Locale.ROOT,
                        " %.2f (%.2f to %.2f) |",
                        millis.median(),
                        millis.values().getFirst(),
                        millis.values().getLast()));
            }
            return cells + " " + snapshots + " |";
        }
    }

    private LatencyComparison() {}

    /**
     * Runs the comparison.
     *
     * @param args see the class comment
     * @throws IOException if a node fails
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(Path.of(args[0], "latency").toAbsolutePath());
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
        Duration length = Duration.ofSeconds(args.length > 2 ? Long.parseLong(args[2]) : 8);
        int rate = args.length > 3 ? Integer.parseInt(args[3]) : 3000;
        List<Entrant> entrants = Entrant.parse(args.length > 4 ? args[4] : "bean,jgroups");
        if (!SUPPORTED.containsAll(entrants)) {
            throw new IllegalArgumentException("this comparison has only the systems " + SUPPORTED);
        }
        Map<Entrant, Run> runs = new EnumMap<>(Entrant.class);
        try {
            for (Entrant entrant : entrants) {
                ProcessCluster cluster =
                        new ProcessCluster(directory.resolve(entrant.name().toLowerCase(Locale.ROOT)));
                runs.put(entrant, new Run(cluster));
                System.out.println("warming up " + entrant.title());
                cluster.start(entrant, "-D" + SnapshotLoad.PROPERTY + "=true");
                // A closed loop makes the code hot sooner, and cannot overload cold processes.
                for (Scenario.Origin origin : List.of(Scenario.Origin.LEADER, Scenario.Origin.FOLLOWER)) {
                    cluster.run(new Scenario(origin, false, 16, 16), Duration.ZERO, WARM_UP);
                }
                cluster.arrivals(rate, Duration.ZERO, WARM_UP);
            }
            List<Run> order = new ArrayList<>(runs.values());
            for (int round = 0; round < rounds; round++) {
                for (Run run : order) {
                    run.measure(rate, length);
                }
                Collections.rotate(order, -1);
            }
        } finally {
            for (Run run : runs.values()) {
                run.cluster.close();
            }
        }
        System.out.printf(Locale.ROOT, "%n| %,d writes a second | p50, ms | p99, ms | p99.9, ms | Snapshots |%n", rate);
        System.out.println("|---|---:|---:|---:|---:|");
        runs.forEach((entrant, run) -> System.out.println("| " + entrant.title() + " |" + run.cells()));
    }
}
