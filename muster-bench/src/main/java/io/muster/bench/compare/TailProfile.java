package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/**
 * Records a sample with the flight recorder, and prints the causes of its slowest requests.
 *
 * <p>Arguments: a directory for data, then optionally the least seconds of the sample, the rate, the systems and the
 * loads (both separated by commas).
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
        Options options = new Options(List.of(args));
        Duration least = Duration.ofSeconds(options.number(1, 30));
        int rate = options.number(2, 10_000);
        List<Entrant> entrants = options.names(3, Entrant.FOR_REQUESTS, "bean");
        // The first recording of a process discards all compiled code, so one starts before the warm-up.
        Turns turns = new Turns(options.directory("tail"), "-XX:StartFlightRecording:settings=none");
        turns.run(1, entrants, options.names(4, List.of(Load.values()), "writes"), turn -> {
            TailCauses causes = new TailCauses(Instant.now());
            turn.cluster().startRecordings();
            // Enabling the events discards some compiled code.
            turn.cluster().arrivals(rate, turn.load().readsPerWrite, RECOMPILE, Duration.ZERO, OpenLoop.EarlyEnd.NEVER);
            Arrivals seen =
                    turns.sample(turn, rate, least, OpenLoop.EarlyEnd.NEVER).seen();
            for (Path file : turn.cluster().finishRecordings()) {
                causes.read(file);
            }
            System.out.printf(
                    Locale.ROOT,
                    "%n%s, requests above the p99 of %.1f ms:%n%n%s%n",
                    turn.entrant().title(),
                    seen.millisAt(99),
                    causes.format(seen.latencies().getValueAtPercentile(99)));
        });
    }
}
