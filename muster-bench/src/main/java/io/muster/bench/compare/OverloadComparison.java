package io.muster.bench.compare;

import io.muster.bench.Compilers;
import io.muster.testing.files.Directories;
import io.muster.testing.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** Offers each system 1, 2 and 4 times its capacity, with a slow write, with a slow disk, and over HTTP. */
public final class OverloadComparison {
    static final List<Integer> FACTORS = List.of(1, 2, 4);

    private static final Path EXAMPLE = Path.of("muster-helidon-example/target/muster-helidon-example.jar");
    private static final Duration CAPACITY = Duration.ofSeconds(5);
    private static final Duration HTTP_WARM_UP = Duration.ofSeconds(Long.getLong("bench.warm-up", 240));

    /** Muster's default timeout of a write. */
    private static final String TIMEOUT = "-Dbench.timeout=9";

    /**
     * The results of one system, one for each of the {@link #FACTORS}.
     *
     * @param timeouts the unknown outcomes of each peak that an HTTP client has caused by its own timeout
     */
    record Series(
            String scenario,
            String system,
            boolean isPeer,
            double capacity,
            List<PeakResult> peaks,
            List<Long> timeouts) {}

    private final Path directory;
    private final Duration length;

    private OverloadComparison(Path directory, Duration length) {
        this.directory = directory;
        this.length = length;
    }

    /**
     * Runs the comparison.
     *
     * @param args the directory, and optionally the scenarios and the seconds of a peak
     */
    public static void main(String[] args) throws Exception {
        List<String> scenarios = List.of((args.length > 1 ? args[1] : "write,disk,http").split(",", -1));
        if (!List.of("write", "disk", "http").containsAll(scenarios)) {
            throw new IllegalArgumentException("'" + args[1] + "' names no scenarios: use write, disk or http");
        }
        Path directory = Files.createDirectories(Path.of(args[0], "overload"));
        Directories.delete(directory);
        OverloadComparison comparison = new OverloadComparison(
                Files.createDirectories(directory),
                Duration.ofSeconds(args.length > 2 ? Integer.parseInt(args[2]) : 20));
        System.out.println("| Scenario | System | Capacity | Load | Answered | Refused | Unknown | Timeouts | Unsent |"
                + " Recovery, s |");
        System.out.println("|---|---|---:|---:|---:|---:|---:|---:|---:|---:|");
        List<Series> all = new ArrayList<>();
        for (String scenario : scenarios) {
            List<Series> measured = scenario.equals("http") ? comparison.overHttp() : comparison.inProcess(scenario);
            measured.forEach(comparison::print);
            all.addAll(measured);
        }
        System.out.println(Files.writeString(directory.resolve("overload.svg"), OverloadChart.draw(all)));
    }

    /** Measures all systems at the same time, which these scenarios allow because they leave the cores idle. */
    private List<Series> inProcess(String scenario) throws Exception {
        List<Callable<Series>> systems = List.of(
                () -> inProcess(scenario, "Muster", Entrant.MUSTER, "wait"),
                () -> inProcess(scenario, "Muster, refuse", Entrant.MUSTER, "refuse"),
                () -> inProcess(scenario, "SOFAJRaft", Entrant.JRAFT, "peer"));
        List<Series> measured = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<Series> each : threads.invokeAll(systems)) {
                measured.add(each.get());
            }
        }
        return measured;
    }

    private Series inProcess(String scenario, String system, Entrant entrant, String whenFull)
            throws IOException, InterruptedException {
        boolean slowDisk = scenario.equals("disk");
        int bytes = slowDisk ? 10_000 : 16;
        Path own = Files.createDirectories(directory.resolve(scenario + "-" + whenFull));
        Delays delays = new Delays(own);
        try (ProcessCluster cluster = new ProcessCluster(own, delays.environment())) {
            cluster.start(
                    entrant,
                    TIMEOUT,
                    "-Dbench.when-full=" + whenFull,
                    "-Dbench.write-micros=" + (slowDisk ? 0 : 2000),
                    // RocksDB then writes no table during the run.
                    "-Dbench.rocksdb.buffer=1024",
                    // Nine optimizing compilers would exhaust the cores.
                    "-XX:TieredStopAtLevel=1");
            if (slowDisk) {
                delays.imposeSlowDisk();
            }
            cluster.capacity(bytes, CAPACITY.multipliedBy(2));
            double capacity = cluster.capacity(bytes, CAPACITY);
            List<PeakResult> peaks = new ArrayList<>();
            for (int factor : FACTORS) {
                cluster.followLeader();
                peaks.add(cluster.peak(bytes, length, capacity, factor));
            }
            if (!entrant.isPeer()) {
                cluster.checkWrites();
            }
            return new Series(
                    slowDisk ? "slow disk" : "slow write",
                    system,
                    entrant.isPeer(),
                    capacity,
                    peaks,
                    Collections.nCopies(peaks.size(), 0L));
        }
    }

    private List<Series> overHttp() throws IOException, InterruptedException {
        return List.of(overHttp("example"), overHttp("example, no bound", "-Dexample.max-concurrent-requests=1000000"));
    }

    private Series overHttp(String system, String... options) throws IOException, InterruptedException {
        List<String> flags = new ArrayList<>(List.of(options));
        // The heap of a member in compose.yaml.
        flags.addAll(List.of("-Xms718m", "-Xmx718m"));
        Path own = Files.createTempDirectory(directory, "http");
        List<String> command = io.muster.testing.process.ProcessCluster.javaJar(EXAMPLE, flags.toArray(String[]::new));
        try (var cluster =
                io.muster.testing.process.ProcessCluster.startWithoutProxies(NodeSetup.NODES, own, command)) {
            cluster.awaitReady();
            List<Integer> ports =
                    cluster.nodes().stream().map(NodeProcess::httpPort).toList();
            double capacity;
            try (HttpCaller caller = new HttpCaller(ports)) {
                new Compilers(ProcessHandle.current()
                                .descendants()
                                .map(ProcessHandle::pid)
                                .toList())
                        .warmUp(HTTP_WARM_UP, () -> PeakLoad.capacity(caller, CAPACITY));
                capacity = PeakLoad.capacity(caller, CAPACITY).answered();
            }
            List<PeakResult> peaks = new ArrayList<>();
            List<Long> timeouts = new ArrayList<>();
            for (int factor : FACTORS) {
                long before = counter(cluster.leader());
                try (HttpCaller caller = new HttpCaller(ports)) {
                    peaks.add(new PeakLoad(caller, length).offer(capacity, factor));
                    timeouts.add(caller.timeouts());
                }
                cluster.awaitReady();
                long unanswered =
                        counter(cluster.leader()) - before - peaks.getLast().acknowledged();
                if (unanswered < 0
                        || unanswered
                                > peaks.stream().mapToLong(PeakResult::unknown).sum()) {
                    throw new IllegalStateException("the counter is off by " + unanswered + "; see " + own);
                }
            }
            return new Series("HTTP", system, false, capacity, peaks, timeouts);
        }
    }

    private static long counter(NodeProcess node) {
        return Long.parseLong(node.http().get(HttpCaller.COUNTER).field("value"));
    }

    private void print(Series series) {
        for (int i = 0; i < FACTORS.size(); i++) {
            PeakResult peak = series.peaks.get(i);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %,.0f | %d | %.2f | %,d | %,d | %,d | %,d | %s |%n",
                    series.scenario,
                    series.system,
                    series.capacity,
                    FACTORS.get(i),
                    peak.answered() / series.capacity,
                    peak.refused(),
                    peak.unknown() - series.timeouts.get(i),
                    series.timeouts.get(i),
                    peak.unsent(),
                    peak.recovery() > length.toSeconds() - 1
                            ? "over " + length.toSeconds()
                            : String.format(Locale.ROOT, "%.1f", peak.recovery()));
        }
    }
}
