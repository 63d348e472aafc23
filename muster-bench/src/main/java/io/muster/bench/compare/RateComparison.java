package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the highest rate of independent requests that each system serves with a p99 under 50 ms, in interleaved rounds.
 * It then runs the {@link LatencyComparison} on the same clusters.
 *
 * <p>Arguments: a directory for data, then optionally the number of rounds, the seconds of a sample, the systems and
 * the loads (both separated by commas).
 */
public final class RateComparison {
    private static final double P99_MILLIS = 50;
    private static final int RATE_MIN = 1000;
    private static final double STEP = 1.15;
    private static final double COARSE_STEP = 1.6;
    private static final Duration LEAD_IN = Duration.ofMillis(200);

    /** The mix of the requests, and the machines that they run on. */
    enum Load {
        WRITES("writes", 0, false),
        MIXED("nine reads for each write", 9, false),
        CLOUD_WRITES("writes, as in a cloud", 0, true),
        CLOUD_MIXED("nine reads for each write, as in a cloud", 9, true);

        private final String title;
        private final int readsPerWrite;
        private final boolean cloud;

        Load(String title, int readsPerWrite, boolean cloud) {
            this.title = title;
            this.readsPerWrite = readsPerWrite;
            this.cloud = cloud;
        }

        String title() {
            return title;
        }
    }

    private final Map<Entrant, ProcessCluster> clusters = new EnumMap<>(Entrant.class);
    private final RateTable table;
    private final Path directory;
    private final Delays delays;
    private final List<Load> loads;

    private RateComparison(Path directory, List<Entrant> entrants, List<Load> loads) throws IOException {
        this.table = new RateTable(entrants);
        this.directory = directory;
        this.delays = new Delays(directory);
        this.loads = loads;
    }

    /**
     * Runs the comparison.
     *
     * @param args see the class comment
     * @throws IOException if the results cannot be written
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(Path.of(args[0], "rate").toAbsolutePath());
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
        Duration length = Duration.ofMillis((long) (1000 * (args.length > 2 ? Double.parseDouble(args[2]) : 3)));
        List<Entrant> entrants = new ArrayList<>(Entrant.parse(args.length > 3 ? args[3] : "bean,jgroups,jraft,floor"));
        RateComparison comparison = new RateComparison(
                directory,
                entrants,
                args.length > 4
                        ? Arrays.stream(args[4].toUpperCase(Locale.ROOT).split(",", -1))
                                .map(Load::valueOf)
                                .toList()
                        : List.of(Load.values()));
        try {
            for (Entrant entrant : entrants) {
                comparison.start(entrant);
            }
            // Round 0 only finds the rates at which the others begin.
            for (int round = 0; round <= rounds; round++) {
                for (Load load : comparison.loads) {
                    comparison.delays.impose(load.cloud);
                    for (Entrant entrant : entrants) {
                        comparison.measure(round, entrant, load, round == 0 ? length.dividedBy(3) : length);
                    }
                }
                Collections.rotate(entrants, -1);
            }
            System.out.println("\n" + comparison.table.format(comparison.loads));
            comparison.delays.impose(false);
            LatencyComparison.compare(comparison.clusters, rounds, LatencyComparison.LENGTH, LatencyComparison.RATE);
        } finally {
            for (ProcessCluster cluster : comparison.clusters.values()) {
                cluster.close();
            }
        }
    }

    private void start(Entrant entrant) throws IOException, InterruptedException {
        ProcessCluster cluster =
                new ProcessCluster(directory.resolve(entrant.name().toLowerCase(Locale.ROOT)), delays.environment());
        clusters.put(entrant, cluster);

        try {
            cluster.startForRequests(entrant);
        } catch (IOException e) {
            end(entrant, e);
        }
    }

    private void measure(int round, Entrant entrant, Load load, Duration length)
            throws IOException, InterruptedException {
        ProcessCluster cluster = clusters.get(entrant);
        if (cluster == null) {
            return;
        }
        try {
            System.out.print("round " + round + ", " + entrant.title() + ", " + load.title + ":");
            int first = Math.max(RATE_MIN, table.latest(entrant, load, 8 * RATE_MIN));
            int rate = search(cluster, load, first, round == 0 ? COARSE_STEP : STEP, length);
            table.add(round, entrant, load, rate);
            System.out.println(" -> " + rate);
        } catch (IOException e) {
            end(entrant, e);
        }
    }

    /** Raises a rate until it fails, or lowers it until it passes. Returns the highest that passed, or 0. */
    private static int search(ProcessCluster cluster, Load load, int first, double step, Duration length)
            throws IOException, InterruptedException {
        int rate = first;
        if (passes(cluster, load, rate, length)) {
            while (passes(cluster, load, (int) (rate * step), length)) {
                rate = (int) (rate * step);
            }
            return rate;
        }
        do {
            rate = (int) (rate / step);
        } while (rate >= RATE_MIN && !passes(cluster, load, rate, length));
        return rate >= RATE_MIN ? rate : 0;
    }

    private static boolean passes(ProcessCluster cluster, Load load, int rate, Duration length)
            throws IOException, InterruptedException {
        Arrivals seen = cluster.arrivals(rate, load.readsPerWrite, LEAD_IN, length);
        System.out.print(
                seen.isOverloaded()
                        ? " " + rate + " overloaded;"
                        : String.format(
                                Locale.ROOT, " %d p50 %.1f p99 %.0f;", rate, seen.millisAt(50), seen.millisAt(99)));
        return !seen.isOverloaded() && seen.millisAt(99) < P99_MILLIS;
    }

    /** Ends the series of a system that has lost a node or a write. The others go on. */
    private void end(Entrant entrant, IOException failure) throws IOException {
        System.out.println("\n" + entrant.title() + " ends its series: " + failure.getMessage());
        Objects.requireNonNull(clusters.remove(entrant)).close();
    }
}
