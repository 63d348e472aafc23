package io.muster.bench.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Finds the highest rate of independent requests that each system serves with a p99 under 50 ms, in interleaved rounds.
 *
 * <p>Arguments: a directory for data, then optionally the number of rounds, the least seconds of a sample, the systems
 * and the loads (both separated by commas).
 */
public final class RateComparison {
    /** The first rate. It is high, because a sample at a low rate takes long to reach a snapshot. */
    private static final int FIRST_RATE = 15_000;

    private RateComparison() {}

    /**
     * Runs the comparison.
     *
     * @param args see the class comment
     * @throws IOException if the results cannot be written
     * @throws InterruptedException if this thread is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        Options options = new Options(List.of(args));
        Duration least = Duration.ofSeconds(options.number(2, 3));
        List<Entrant> entrants = options.names(3, Entrant.FOR_REQUESTS, "bean,keyed,jgroups,jraft,jraft_batched");
        List<Load> loads = options.names(4, List.of(Load.values()), "writes,cloud_writes,typical,cloud_typical");
        Turns turns = new Turns(options.directory("rate"));
        RateTable table = new RateTable(entrants);
        turns.run(options.number(1, 3), entrants, loads, turn -> {
            int first = FIRST_RATE * (turn.load().readsPerWrite == 0 ? 1 : 3);
            RateSearch search = new RateSearch(table.latest(turn.entrant(), turn.load(), first), turn.round() > 1);
            Measurement best = null;
            try {
                do {
                    Measurement sample = turns.sample(turn, search.next(), least, OpenLoop.EarlyEnd.P99_MISSED);
                    best = best == null || sample.passes() ? sample : best;
                    search.onSample(sample.passes());
                } while (!search.isDone());
            } finally {
                // An overload that ends a node does not undo the rate that has passed.
                if (best != null) {
                    table.add(best);
                }
            }
        });
        System.out.println("\n" + table.format(loads));
    }
}
