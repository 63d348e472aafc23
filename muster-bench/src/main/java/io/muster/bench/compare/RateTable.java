package io.muster.bench.compare;

import io.muster.bench.compare.RateComparison.Load;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rates that {@link RateComparison} has found. Ratios are formed within a round, because the machine drifts. */
final class RateTable {
    private record Row(int round, Entrant entrant, Load load, int rate) {}

    private final List<Row> rows = new ArrayList<>();
    private final List<Entrant> entrants;

    RateTable(List<Entrant> entrants) {
        this.entrants = entrants.stream().sorted().toList();
    }

    void add(int round, Entrant entrant, Load load, int rate) {
        rows.add(new Row(round, entrant, load, rate));
    }

    /** Returns the last rate of a system under a load, or {@code fallback} if there is none. */
    int latest(Entrant entrant, Load load, int fallback) {
        return rows.reversed().stream()
                .filter(row -> row.entrant == entrant && row.load == load)
                .mapToInt(Row::rate)
                .findFirst()
                .orElse(fallback);
    }

    /** Returns a table of the rates, and one of the bean's ratios. */
    String format(List<Load> loads) {

        StringBuilder text = new StringBuilder("| Requests per second |");
        entrants.forEach(entrant -> text.append(' ').append(entrant.title()).append(" |"));
        text.append("\n|---|").append("---:|".repeat(entrants.size()));
        for (Load load : loads) {
            text.append("\n| ").append(load.title()).append(" |");
            for (Entrant entrant : entrants) {
                List<Double> rates =
                        of(load, entrant::equals).map(row -> (double) row.rate).toList();
                text.append(' ')
                        .append(new Results.Series(rates).summary("%,.0f"))
                        .append(" |");
            }
        }
        text.append(
                "\n\n| Ratio of the bean | to the best peer | to the floor | to the baseline |\n|---|---:|---:|---:|");
        for (Load load : loads) {
            text.append("\n| ").append(load.title()).append(" |");
            for (Predicate<Entrant> others : List.<Predicate<Entrant>>of(
                    Entrant::isPeer, Entrant.FLOOR::equals, Entrant.BASELINE_BEAN::equals)) {
                text.append(' ').append(ratios(load, others).asRatio()).append(" |");
            }
        }
        return text.toString();
    }

    private Results.Series ratios(Load load, Predicate<Entrant> others) {
        long expected = entrants.stream().filter(others).count();
        List<Double> ratios = new ArrayList<>();
        of(load, Entrant.BEAN::equals).forEach(own -> {
            List<Row> round =
                    of(load, others).filter(row -> row.round == own.round).toList();
            int best = round.stream().mapToInt(Row::rate).max().orElse(0);
            // A round that lacks a system would be compared with a slower one.
            if (best > 0 && round.size() == expected) {
                ratios.add((double) own.rate / best);
            }
        });
        return new Results.Series(ratios);
    }

    private Stream<Row> of(Load load, Predicate<Entrant> systems) {
        return rows.stream().filter(row -> row.round > 0 && row.load == load && systems.test(row.entrant));
    }
}
