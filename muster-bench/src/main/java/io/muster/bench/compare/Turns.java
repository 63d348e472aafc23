package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Measures systems in interleaved rounds, and writes each sample to a CSV file. Only one cluster runs at a time. The
 * processes of the others are suspended, so that they stay warm and take no CPU time.
 */
final class Turns {
    private static final Duration LEAD_IN = Duration.ofMillis(200);
    private static final Duration REST = Duration.ofMillis(500);
    private static final Duration EXTENSION = Duration.ofSeconds(2);
    private static final int EXTENSIONS_MAX = 5;

    private final Map<Entrant, ProcessCluster> clusters = new EnumMap<>(Entrant.class);
    private final Path directory;
    private final Path samples;
    private final Delays delays;
    private final List<String> flags;

    /** A system with one load in one round. */
    record Turn(int round, Entrant entrant, Load load, ProcessCluster cluster) {}

    interface Action {
        void run(Turn turn) throws IOException, InterruptedException;
    }

    /** Creates the turns, whose nodes get further JVM {@code flags}. */
    Turns(Path directory, String... flags) throws IOException {
        this.flags = List.of(flags);
        this.directory = directory;
        this.delays = new Delays(directory);
        this.samples = directory.resolve("samples-" + Instant.now().getEpochSecond() + ".csv");
        // A suspended process would not notice the end of its input.
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
    }

    /** Runs all rounds of one workload, and then those of the next. */
    void run(int rounds, List<Entrant> entrants, List<Load> loads, Action action)
            throws IOException, InterruptedException {
        // Reports a missing baseline before anything is measured.
        entrants.forEach(Entrant::classPath);
        System.out.println("The samples are written to " + samples);
        append(Measurement.CSV_HEADER);
        for (Workload workload :
                loads.stream().map(load -> load.workload).distinct().toList()) {
            List<Load> own =
                    loads.stream().filter(load -> load.workload == workload).toList();
            List<Entrant> order = new ArrayList<>(entrants);
            order.removeIf(entrant -> entrant.hasKeys() && workload != Workload.TYPICAL);
            try {
                for (int round = 1; round <= rounds; round++) {
                    for (Entrant entrant : order) {
                        take(round, entrant, own, action);
                    }
                    Collections.rotate(order, -1);
                }
            } finally {
                for (Entrant entrant : order) {
                    end(entrant);
                }
            }
        }
    }

    private void take(int round, Entrant entrant, List<Load> loads, Action action)
            throws IOException, InterruptedException {
        try {
            delays.impose(false);
            ProcessCluster cluster = warm(round, entrant, loads.getFirst().workload);
            for (Load load : loads) {
                delays.impose(load.cloud);
                action.run(new Turn(round, entrant, load, cluster));
            }
            cluster.suspend();
        } catch (IOException e) {
            System.out.println(entrant.title() + " has FAILED in round " + round + ": " + e.getMessage());
            end(entrant);
        }
    }

    private ProcessCluster warm(int round, Entrant entrant, Workload workload)
            throws IOException, InterruptedException {
        ProcessCluster suspended = clusters.get(entrant);
        if (suspended != null) {
            try {
                suspended.resume();
                return suspended;
            } catch (IOException e) {
                System.out.println(entrant.title() + " has FAILED to resume, and starts again: " + e.getMessage());
                end(entrant);
            }
        }
        String name = (entrant + "-" + workload + "-" + round).toLowerCase(Locale.ROOT);
        ProcessCluster cluster = new ProcessCluster(directory.resolve(name), delays.environment());
        clusters.put(entrant, cluster);
        cluster.startForRequests(entrant, workload, flags);
        return cluster;
    }

    /** Takes a sample that lasts for at least the given time, and spans a snapshot of each node. */
    Measurement sample(Turn turn, int rate, Duration least, OpenLoop.EarlyEnd earlyEnd)
            throws IOException, InterruptedException {
        ProcessCluster cluster = turn.cluster;
        long snapshots = cluster.snapshots();
        long cpu = cluster.cpuMicros();
        Arrivals seen =
                cluster.arrivals(rate, turn.load.readsPerWrite, LEAD_IN, turn.load.covering(least, rate), earlyEnd);
        long wanted = snapshots + (turn.entrant == Entrant.FLOOR ? 0 : NodeSetup.NODES);
        OpenLoop.EarlyEnd end = earlyEnd == OpenLoop.EarlyEnd.NEVER ? earlyEnd : OpenLoop.EarlyEnd.OVERLOADED;
        // Replicas that save in turns may need longer than one interval.
        for (int i = 0; i < EXTENSIONS_MAX && !seen.isOverloaded() && cluster.snapshots() < wanted; i++) {
            seen = seen.followedBy(cluster.arrivals(rate, turn.load.readsPerWrite, Duration.ZERO, EXTENSION, end));
        }
        long taken = cluster.snapshots() - snapshots;

        double requests = seen.latencies().getTotalCount() + rate * LEAD_IN.toMillis() / 1000.0;
        double cpuMicros = (cluster.cpuMicros() - cpu) / requests;
        // A snapshot or a backlog that is left over must not fall into the next sample.
        Thread.sleep(seen.isOverloaded() ? REST.multipliedBy(2) : REST);
        Measurement sample =
                new Measurement(turn.round, turn.entrant, turn.load, rate, cluster.isWarm(), seen, cpuMicros, taken);
        append(sample.csv());
        return sample;
    }

    private void append(String line) throws IOException {
        System.out.println(line);
        Files.writeString(samples, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    private void end(Entrant entrant) throws IOException {
        ProcessCluster cluster = clusters.remove(entrant);
        if (cluster != null) {
            cluster.close();
        }
    }
}
