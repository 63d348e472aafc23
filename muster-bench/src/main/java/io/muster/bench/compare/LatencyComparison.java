package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Measures the latency of writes that arrive at a fixed rate on all three nodes, while the nodes take snapshots. A
 * further, recorded sample of each Muster shows the causes of its slowest requests.
 *
 * <p>Arguments: a directory for data, then optionally the number of rounds, the seconds of a sample, the writes per
 * second and the systems (separated by commas).
 */
public final class LatencyComparison {
    static final int RATE = 3000;

    /** At the default rate, each node takes a snapshot in this time. */
    static final Duration LENGTH = Duration.ofSeconds(7);

    private static final Duration LEAD_IN = Duration.ofMillis(500);
    private static final List<ToDoubleFunction<Arrivals>> COLUMNS = List.of(
            round -> round.millisAt(50),
            round -> round.millisAt(99),
            round -> round.millisAt(99.9),
            round -> round.millisAt(99) / round.millisAt(50));

    /** One system, and what it has shown so far. */
    private static final class Run {
        private final Entrant entrant;
        private final ProcessCluster cluster;
        private final List<Arrivals> rounds = new ArrayList<>();
        private long snapshots;
        private @Nullable String ended;

        Run(Entrant entrant, ProcessCluster cluster) {
            this.entrant = entrant;
            this.cluster = cluster;
        }

        /** Takes a sample. A system that is overloaded or fails takes no further ones. */
        void measure(int rate, Duration length) throws InterruptedException {
            try {
                if (ended == null) {
                    long before = cluster.snapshots();
                    Arrivals seen = cluster.arrivals(rate, 0, LEAD_IN, length);
                    snapshots += cluster.snapshots() - before;
                    ended = seen.isOverloaded() ? "overloaded" : null;
                    rounds.addAll(seen.isOverloaded() ? List.of() : List.of(seen));
                }
            } catch (IOException e) {
                ended = String.valueOf(e.getMessage());
            }
        }

        String row() {
            StringBuilder cells = new StringBuilder("| " + entrant.title());
            cells.append(ended == null ? " |" : " (after " + rounds.size() + " rounds: " + ended + ") |");
            for (ToDoubleFunction<Arrivals> column : COLUMNS) {
                List<Double> values = rounds.stream().map(column::applyAsDouble).toList();
                cells.append(' ')
                        .append(new Results.Series(values).summary("%.2f"))
                        .append(" |");
            }
            return cells + " " + snapshots + " |";
        }

        String causes(int rate, Duration length) throws IOException, InterruptedException {
            TailCauses causes = new TailCauses(Instant.now());
            cluster.startRecordings();
            // The start of a recording discards compiled code.
            cluster.arrivals(rate, 0, length, Duration.ZERO);
            Arrivals seen = cluster.arrivals(rate, 0, LEAD_IN, length.multipliedBy(3));
            for (Path file : cluster.finishRecordings()) {
                causes.read(file);
            }
            return String.format(
                    Locale.ROOT,
                    "%n%s, requests above the p99 of %.1f ms:%n%n%s",
                    entrant.title(),
                    seen.millisAt(99),
                    causes.format(seen.latencies().getValueAtPercentile(99)));
        }
    }

    private LatencyComparison() {}

    /**
     * Runs the comparison.
     *
     * @param args see the class comment
     * @throws IOException if a system does not start
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(Path.of(args[0], "latency").toAbsolutePath());
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
        Duration length = args.length > 2 ? Duration.ofSeconds(Long.parseLong(args[2])) : LENGTH;
        int rate = args.length > 3 ? Integer.parseInt(args[3]) : RATE;
        Map<Entrant, ProcessCluster> clusters = new EnumMap<>(Entrant.class);
        try {
            for (Entrant entrant : Entrant.parse(args.length > 4 ? args[4] : "bean,jgroups,jraft,floor")) {
                ProcessCluster cluster =
                        new ProcessCluster(directory.resolve(entrant.name().toLowerCase(Locale.ROOT)), Map.of());
                clusters.put(entrant, cluster);
                cluster.startForRequests(entrant);
            }
            compare(clusters, rounds, length, rate);
        } finally {
            for (ProcessCluster cluster : clusters.values()) {
                cluster.close();
            }
        }
    }

    /** Measures warm clusters, and prints the tables. */
    static void compare(Map<Entrant, ProcessCluster> clusters, int rounds, Duration length, int rate)
            throws IOException, InterruptedException {
        List<Run> runs = clusters.entrySet().stream()
                .map(each -> new Run(each.getKey(), each.getValue()))
                .toList();
        List<Run> order = new ArrayList<>(runs);
        for (int round = 0; round < rounds; round++) {
            for (Run run : order) {
                run.measure(rate, length);
            }
            Collections.rotate(order, -1);
        }
        System.out.printf(
                Locale.ROOT,
                "%n| %,d writes a second | p50, ms | p99, ms | p99.9, ms | p99 / p50 | Snapshots |%n",
                rate);
        System.out.println("|---|---:|---:|---:|---:|---:|");
        runs.forEach(run -> System.out.println(run.row()));
        for (Run run : runs) {
            if (run.ended == null && (run.entrant == Entrant.BEAN || run.entrant == Entrant.BASELINE_BEAN)) {
                System.out.println(run.causes(rate, length));
            }
        }
    }
}
