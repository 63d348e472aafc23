package io.muster.bench.compare;

import io.muster.bench.compare.Measurement.Kind;
import io.muster.bench.compare.Results.Series;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The median p99 of one system under one load, over fixed rates. */
record Curve(List<Measurement> samples) {
    private static final int CLEAR_FAILURE_MILLIS = 2 * Arrivals.SLOW_MILLIS;

    static Curve of(List<Measurement> all, Entrant entrant, Load load) {
        return new Curve(all.stream()
                .filter(each -> each.kind() == Kind.CLIMB && each.entrant() == entrant && each.load() == load)
                .toList());
    }

    /** Returns whether the last two samples of a round have clearly failed. One alone may be a stall. */
    static boolean endsClimb(List<Measurement> round) {
        return round.size() >= 2
                && round.reversed().stream().limit(2).allMatch(each -> each.millis() > CLEAR_FAILURE_MILLIS);
    }

    Map<Integer, Curve> rounds() {
        return samples.stream()
                .collect(Collectors.groupingBy(
                        Measurement::round, Collectors.collectingAndThen(Collectors.toList(), Curve::new)));
    }

    List<Integer> rates() {
        return samples.stream().map(Measurement::rate).distinct().sorted().toList();
    }

    List<Measurement> at(int rate) {
        return samples.stream().filter(each -> each.rate() == rate).toList();
    }

    /**
     * Returns the p99s at a rate. A round that gave up below it counts as overloaded, or only good rounds would count.
     */
    Series millis(int rate) {
        Stream<Double> skipped = rounds().values().stream()
                .filter(round -> endsClimb(round.samples) && round.rates().getLast() < rate)
                .map(round -> Measurement.OVERLOADED_MILLIS);
        return new Series(Stream.concat(at(rate).stream().map(Measurement::millis), skipped)
                .toList());
    }

    /** Returns whether the highest rate has passed, so that {@link #crossing} is only a lower bound. */
    boolean isOpen() {
        return !samples.isEmpty() && millis(rates().getLast()).median() < Arrivals.SLOW_MILLIS;
    }

    /**
     * Returns the rate at which the median p99 last crosses the limit on a logarithmic axis, or 0 if no rate passes.
     */
    double crossing() {
        List<Integer> rates = rates();
        if (isOpen()) {
            return rates.getLast();
        }
        for (int i = rates.size() - 2; i >= 0; i--) {
            double below = millis(rates.get(i)).median();
            if (below < Arrivals.SLOW_MILLIS) {
                double above = millis(rates.get(i + 1)).median();
                double share = Math.log(Arrivals.SLOW_MILLIS / below) / Math.log(above / below);
                return rates.get(i) + share * (rates.get(i + 1) - rates.get(i));
            }
        }
        return 0;
    }
}
