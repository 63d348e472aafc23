package io.muster.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the latency of requests that arrive at fixed rates on all three nodes, and counts the seconds whose p99
 * exceeds 50 ms. A sample runs to its end even if the system is overloaded.
 *
 * <p>Arguments: a directory for data, then optionally the number of rounds, the least seconds of a sample, the rates,
 * the systems and the loads (each separated by commas).
 */
public final class LatencyComparison {
    private LatencyComparison() {}

    /**
     * Runs the comparison.
     *
     * @param args see the class comment
     * @throws IOException if the results cannot be written
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Options options = new Options(List.of(args));
        Duration least = Duration.ofSeconds(options.number(2, 10));
        List<Integer> rates = options.numbers(3, "10000");
        List<Entrant> entrants = options.names(4, Entrant.FOR_REQUESTS, "bean,jraft");
        List<Load> loads = options.names(5, List.of(Load.values()), "writes");
        Turns turns = new Turns(options.directory("latency"));
        Map<String, List<Measurement>> rows = new LinkedHashMap<>();
        turns.run(options.number(1, 3), entrants, loads, turn -> {
            for (int rate : rates) {
                Measurement sample = turns.sample(turn, rate, least, OpenLoop.EarlyEnd.NEVER);
                System.out.println("slow seconds: " + sample.seen().slowSeconds());
                String row = turn.load().title + " | " + turn.entrant().title() + " | " + rate;
                rows.computeIfAbsent(row, key -> new ArrayList<>()).add(sample);
            }
        });
        System.out.println(
                "\n| Load | System | Rate | Rounds | Overloaded | p50, ms | p99, ms | p99.9, ms | CPU time, us"
                        + " | Seconds with a p99 over 50 ms |\n|---|---|" + "---:|".repeat(8));
        rows.forEach((title, samples) -> System.out.print(RateTable.row(
                title,
                RateTable.rounds(samples),
                "" + samples.stream().filter(each -> each.seen().isOverloaded()).count(),
                RateTable.summary(samples, each -> each.seen().millisAt(50), "%.1f"),
                RateTable.summary(samples, each -> each.seen().millisAt(99), "%.1f"),
                RateTable.summary(samples, each -> each.seen().millisAt(99.9), "%.1f"),
                RateTable.summary(samples, Measurement::cpuMicros, "%.0f"),
                samples.stream()
                                .mapToInt(each -> each.seen().slowSeconds().size())
                                .sum() + " of "
                        + samples.stream()
                                .mapToInt(each -> each.seen().seconds().size())
                                .sum())));
    }
}
