package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Runs every scenario on every system in interleaved rounds, and writes the samples, the tables and the charts.
 *
 * <p>Arguments: a directory for data and results, then optionally the number of rounds, the seconds of a sample, the
 * systems (separated by commas) and a regular expression for the keys of the scenarios.
 */
public final class Comparison {
    /** Three processes that share few cores need this long to compile their hot code. */
    private static final Duration WARM_UP = Duration.ofSeconds(36);

    private final Map<Entrant, ProcessCluster> clusters = new EnumMap<>(Entrant.class);

    private final Path directory;
    private final Duration length;
    private final List<Scenario> scenarios;
    private final Path samples;

    private Comparison(Path directory, Duration length, List<Scenario> scenarios) {
        this.directory = directory;
        this.length = length;
        this.scenarios = scenarios;
        this.samples = directory.resolve(Report.SAMPLES);
    }

    /**
     * Runs the comparison.
     *
     * @param args see the class comment
     * @throws IOException if the results cannot be written
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Path directory = Files.createDirectories(Path.of(args[0], "comparison").toAbsolutePath());
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 5;
        Duration length = Duration.ofMillis((long) (1000 * (args.length > 2 ? Double.parseDouble(args[2]) : 3)));
        List<Entrant> entrants =
                new ArrayList<>(Entrant.parse(args.length > 3 ? args[3] : "muster,bean,jgroups,jraft,aeron,floor"));
        Pattern keys = Pattern.compile(args.length > 4 ? args[4] : "");
        Comparison comparison = new Comparison(
                directory,
                length,
                Scenario.ALL.stream()
                        .filter(each -> keys.matcher(each.key()).find())
                        .toList());
        Files.writeString(comparison.samples, "round,system,scenario,calls,per_second,p50_us,p99_us\n");
        try {
            for (Entrant entrant : entrants) {
                comparison.start(entrant);
            }
            for (int round = 1; round <= rounds; round++) {
                for (Entrant entrant : entrants) {
                    comparison.measure(round, entrant);
                }
                Collections.rotate(entrants, -1);
            }
        } finally {
            for (ProcessCluster cluster : comparison.clusters.values()) {
                cluster.close();
            }
        }
        Report.write(
                directory, "muster-bench/bench.sh peers " + String.join(" ", Arrays.copyOfRange(args, 1, args.length)));
    }

    private List<Scenario> scenariosOf(Entrant entrant) {
        return scenarios.stream().filter(entrant::supports).toList();
    }

    /** Starts a cluster and warms it up. It then stays, idle during the turns of the others. */
    private void start(Entrant entrant) throws IOException, InterruptedException {
        ProcessCluster cluster =
                new ProcessCluster(directory.resolve(entrant.name().toLowerCase(Locale.ROOT)), Map.of());
        clusters.put(entrant, cluster);
        System.out.println("warming up " + entrant.title());
        cluster.start(entrant);
        // Only a high rate of calls makes code hot, and large commands would only fill the disk.
        List<Scenario> busy = scenariosOf(entrant).stream()
                .filter(each -> each.callers() >= 64 && each.bytes() <= 256)
                .toList();
        List<Scenario> all = busy.isEmpty() ? scenariosOf(entrant) : busy;
        for (int pass = 0; pass < 2; pass++) {
            for (Scenario scenario : all) {
                cluster.run(scenario, Duration.ZERO, WARM_UP.dividedBy(2L * all.size()));
            }
        }
        cluster.rest(true);
    }

    /** A failure voids the system's remaining samples; the tables show how many rounds count. */
    private void measure(int round, Entrant entrant) throws IOException {
        ProcessCluster cluster = clusters.get(entrant);
        if (cluster == null) {
            return;
        }
        try {
            cluster.rest(false);
            for (Scenario scenario : scenariosOf(entrant)) {
                long before = cluster.allocated();
                Sample sample = cluster.run(scenario, length.dividedBy(4), length);
                String line = round + "," + entrant + "," + scenario.key() + "," + sample.format();
                Files.writeString(samples, line + "\n", StandardOpenOption.APPEND);
                System.out.println(
                        line + "   " + (cluster.allocated() - before) / sample.calls() + " B a call in the leader");
            }
            cluster.rest(true);
        } catch (IOException e) {
            System.out.println(entrant.title() + " failed in round " + round + ": " + e.getMessage());
            clusters.remove(entrant);
            cluster.close();
        }
    }
}
