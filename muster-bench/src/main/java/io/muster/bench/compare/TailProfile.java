package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Records a sample with the flight recorder, and prints the causes of its slowest requests.
 *
 * <p>Arguments: a directory for data, and {@link Options}. It takes one system, one load and one rate.
 */
public final class TailProfile {
    private static final Duration RECOMPILE = Duration.ofSeconds(5);

    private TailProfile() {}

    /**
     * Runs the profile.
     *
     * @param args see the class comment
     * @throws IOException if the results cannot be written
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        // The first recording of a process discards all compiled code, so one starts before the warm-up.
        Options options = new Options(List.of("flag=-XX:StartFlightRecording:settings=none"))
                .plus(List.of(args).subList(1, args.length));
        Entrant entrant = options.systems("bean").getFirst();
        Load load = options.loads("writes").getFirst();
        int rate = options.rates(entrant, load, "10000").getFirst();
        try (Clusters clusters =
                new Clusters(Files.createDirectories(Path.of(args[0], "tail").toAbsolutePath()))) {
            ProcessCluster cluster = clusters.use(entrant, load, options);
            TailCauses causes = new TailCauses(Instant.now());
            cluster.startRecordings();
            // Enabling the events discards some compiled code.
            Arrivals seen = cluster.arrivals(
                    rate, load.readsPerWrite, RECOMPILE, options.seconds("seconds", 30), OpenLoop.EarlyEnd.NEVER);
            for (Path file : cluster.finishRecordings()) {
                causes.read(file);
            }
            System.out.printf(
                    Locale.ROOT,
                    "%n%s, requests above the p99 of %.1f ms:%n%n%s%n",
                    entrant.title(),
                    seen.millisAt(99),
                    causes.format(seen.latencies().getValueAtPercentile(99)));
        }
    }
}
