package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Runs every scenario on every system in interleaved rounds, and writes the samples, the tables and the charts.
 *
 * <p>Arguments: a directory for data and results, then optionally the number of rounds, the seconds of a sample, the
 * systems (separated by commas) and a regular expression for the keys of the scenarios.
 */
public final class Comparison {
    /** Covers the compilation of the hot code in three processes, in multiples of a sample's length. */
    private static final int WARM_UP = 4;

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
        List<Entrant> entrants = new ArrayList<>(
                args.length > 3
                        ? Arrays.stream(args[3].toUpperCase(Locale.ROOT).split(",", -1))
                                .map(Entrant::valueOf)
                                .toList()
                        : List.of(Entrant.values()));
        Pattern keys = Pattern.compile(args.length > 4 ? args[4] : "");
        Comparison comparison = new Comparison(
                directory,
                length,
                Scenario.ALL.stream()
                        .filter(each -> keys.matcher(each.key()).find())
                        .toList());
        Files.writeString(comparison.samples, "round,system,scenario,calls,per_second,p50_us,p99_us\n");
        for (int round = 1; round <= rounds; round++) {
            for (Entrant entrant : entrants) {
                comparison.measure(round, entrant);
            }
            Collections.rotate(entrants, -1);
        }
        Report.write(
                directory, "muster-bench/bench.sh peers " + String.join(" ", Arrays.copyOfRange(args, 1, args.length)));
    }

    /** A failure voids the system's remaining scenarios of this round; the tables show how many rounds count. */
    private void measure(int round, Entrant entrant) throws InterruptedException {
        try (ProcessCluster cluster =
                new ProcessCluster(directory.resolve(entrant.name().toLowerCase(Locale.ROOT)))) {
            cluster.start(entrant);
            Scenario last = null;
            for (Scenario scenario :
                    scenarios.stream().filter(entrant::supports).toList()) {
                boolean newCode =
                        last == null || last.origin() != scenario.origin() || last.reads() != scenario.reads();
                Duration warmUp = last == null ? length.multipliedBy(WARM_UP) : newCode ? length : length.dividedBy(5);
                Sample sample = cluster.run(scenario, warmUp, length);
                String line = round + "," + entrant + "," + scenario.key() + "," + sample.format();
                Files.writeString(samples, line + "\n", StandardOpenOption.APPEND);
                System.out.println(line);
                last = scenario;
            }
        } catch (IOException e) {
            System.out.println("round " + round + " of " + entrant.title() + " ended early: " + e.getMessage());
        }
    }
}
