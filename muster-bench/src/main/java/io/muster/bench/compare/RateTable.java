package io.muster.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The rates that {@link RateComparison} has found. Ratios are formed within a round, because the machine drifts. */
final class RateTable {
    private final List<Measurement> rows = new ArrayList<>();
    private final List<Entrant> entrants;

    RateTable(List<Entrant> entrants) {
        this.entrants = entrants.stream().sorted().toList();
    }

    /** Adds the best sample of a search. One that has not passed counts as a rate of 0. */
    void add(Measurement best) {
        rows.add(best);
    }

    private static int rate(Measurement row) {
        return row.passes() ? row.rate() : 0;
    }

    /** Returns the last rate of a system under a load, or {@code fallback} if there is none. */
    int latest(Entrant entrant, Load load, int fallback) {
        List<Measurement> own = of(load, entrant::equals);
        return own.isEmpty() || !own.getLast().passes() ? fallback : rate(own.getLast());
    }

    /** Returns a table of the rates, and one of the ratios. */
    String format(List<Load> loads) {
        StringBuilder rates = new StringBuilder(
                "| Load | System | Rounds | Requests a second | p50, ms | CPU time of a request, us |\n");
        rates.append("|---|---|---:|---:|---:|---:|\n");
        StringBuilder ratios = new StringBuilder(
                "| Load | Bean / best peer | Bean / floor | Bean / baseline | Keys / none | Keys / baseline's |\n");
        ratios.append("|---|---:|---:|---:|---:|---:|\n");
        for (Load load : loads) {
            for (Entrant entrant : entrants) {
                List<Measurement> own = of(load, entrant::equals);
                List<Measurement> passed =
                        own.stream().filter(Measurement::passes).toList();
                if (!entrant.hasKeys() || load.workload == Workload.TYPICAL) {
                    rates.append(row(
                            load.title,
                            entrant.title(),
                            rounds(own),
                            summary(own, RateTable::rate, "%,.0f"),
                            summary(passed, each -> each.seen().millisAt(50), "%.1f"),
                            summary(passed, Measurement::cpuMicros, "%.0f")));
                }
            }
            ratios.append(row(
                    load.title,
                    ratio(load, Entrant.BEAN, Entrant::isPeer),
                    ratio(load, Entrant.BEAN, Entrant.FLOOR::equals),
                    ratio(load, Entrant.BEAN, Entrant.BASELINE_BEAN::equals),
                    ratio(load, Entrant.KEYED, Entrant.BEAN::equals),
                    ratio(load, Entrant.KEYED, Entrant.BASELINE_KEYED::equals)));
        }
        return rates + "\n" + ratios;
    }

    static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    /** Returns the number of samples, and that of the cold ones if there are any. */
    static String rounds(List<Measurement> samples) {
        long cold = samples.stream().filter(each -> !each.warm()).count();
        return samples.size() + (cold == 0 ? "" : ", " + cold + " of them cold");
    }

    static String summary(List<Measurement> samples, ToDoubleFunction<Measurement> value, String format) {
        return new Results.Series(samples.stream().map(value::applyAsDouble).toList()).summary(format);
    }

    private String ratio(Load load, Entrant entrant, Predicate<Entrant> others) {
        long expected = entrants.stream().filter(others).count();
        List<Double> ratios = new ArrayList<>();
        for (Measurement own : of(load, entrant::equals)) {
            List<Measurement> round = of(load, others).stream()
                    .filter(row -> row.round() == own.round() && row.warm())
                    .toList();
            int best = round.stream().mapToInt(RateTable::rate).max().orElse(0);
            // A round in which another system is missing or cold would flatter this one.
            if (best > 0 && round.size() == expected) {
                ratios.add((double) rate(own) / best);
            }
        }
        return new Results.Series(ratios).asRatio();
    }

    private List<Measurement> of(Load load, Predicate<Entrant> systems) {
        return rows.stream()
                .filter(row -> row.load() == load && systems.test(row.entrant()))
                .toList();
    }
}
