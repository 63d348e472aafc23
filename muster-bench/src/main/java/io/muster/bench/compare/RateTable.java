package io.muster.bench.compare;

import io.muster.bench.compare.Measurement.Kind;
import io.muster.bench.compare.Results.Series;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** The tables of {@link RateComparison}. Ranges of ratios are formed within rounds, because the machine drifts. */
final class RateTable {
    private static final String WHOLE = "%,.0f";

    private static final List<Pair> PAIRS = List.of(
            new Pair("bean / best peer", Entrant.BEAN, Entrant::isPeer),
            new Pair("keys / none", Entrant.KEYED, Entrant.BEAN::equals),
            new Pair("bean / floor", Entrant.BEAN, Entrant.FLOOR::equals),
            new Pair("bean / baseline", Entrant.BEAN, Entrant.BASELINE_BEAN::equals),
            new Pair("keys / baseline's", Entrant.KEYED, Entrant.BASELINE_KEYED::equals));

    private record Pair(String title, Entrant own, Predicate<Entrant> others) {
        /** Divides the system's rate by the best of the others. Returns nothing if a side has no rate. */
        Optional<Double> ratio(Map<Entrant, Double> rates) {
            double best = rates.entrySet().stream()
                    .filter(each -> others.test(each.getKey()))
                    .mapToDouble(Map.Entry::getValue)
                    .max()
                    .orElse(0);
            return Optional.ofNullable(rates.get(own)).filter(rate -> best > 0).map(rate -> rate / best);
        }

        /** Returns whether the best of the others has a rate. Comparing with a slower one would flatter the system. */
        boolean hasBest(Map<Entrant, Double> rates, Map<Entrant, Double> medians) {
            return medians.entrySet().stream()
                    .filter(each -> others.test(each.getKey()))
                    .max(Map.Entry.comparingByValue())
                    .filter(best -> rates.getOrDefault(best.getKey(), 0.0) > 0)
                    .isPresent();
        }
    }

    /** The rates of all systems under one load. */
    private static final class Rates {
        final Map<Entrant, Double> medians = new EnumMap<>(Entrant.class);
        final Map<Entrant, Double> confirmed = new EnumMap<>(Entrant.class);
        final Map<Integer, Map<Entrant, Double>> rounds = new TreeMap<>();

        void add(int round, Entrant entrant, double rate) {
            rounds.computeIfAbsent(round, any -> new EnumMap<>(Entrant.class)).put(entrant, rate);
        }
    }

    private static final class Table {
        private final List<String> head;
        private final StringBuilder rows = new StringBuilder();

        Table(String... head) {
            this.head = List.of(head);
        }

        void add(String... cells) {
            rows.append("| ").append(String.join(" | ", cells)).append(" |\n");
        }

        String format() {
            return rows.isEmpty()
                    ? ""
                    : "\n| " + String.join(" | ", head) + " |\n|---|---|" + "---:|".repeat(head.size() - 2) + "\n"
                            + rows;
        }
    }

    private final Table ratios =
            new Table("Load", "Ratio", "Of the medians", "In single rounds", "Rounds", "Confirmed");
    private final Table results =
            new Table("Load", "System", "Requests a second", "In single rounds", "Rounds", "Confirmed");
    private final Table loops = new Table("Load", "System", "Calls a second", "Rounds", "Snapshots", "Leader changes");
    private final Table details = new Table(
            "Load",
            "System",
            "Rate",
            "Samples",
            "Overloaded",
            "p50, ms",
            "p99, ms",
            "Seconds over 50 ms",
            "CPU time, us",
            "Failed calls",
            "Snapshots",
            "Leader changes",
            "Compiling, ms a second");
    private final List<Measurement> samples;

    private RateTable(List<Measurement> samples) {
        this.samples = samples;
    }

    static String format(List<Measurement> samples) {
        RateTable table = new RateTable(samples);
        for (Load load : Load.values()) {
            table.addResults(load);
            group(table.of(Kind.LOOP, load), Measurement::callers)
                    .forEach((callers, own) ->
                            table.addLoops(load.title + ", " + callers + (callers == 1 ? " caller" : " callers"), own));
            // The systems of a rate are adjacent, because CPU times are comparable only at equal rates.
            for (Kind kind : List.of(Kind.CLIMB, Kind.CONFIRM, Kind.SUSTAIN)) {
                group(table.of(kind, load), Measurement::rate)
                        .values()
                        .forEach(equal ->
                                group(equal, Measurement::entrant).values().forEach(table::addDetails));
            }
        }
        return table.details.format() + table.results.format() + table.loops.format() + table.ratios.format();
    }

    private void addResults(Load load) {
        Rates rates = new Rates();
        of(Kind.CONFIRM, load).stream()
                .filter(Measurement::passes)
                .forEach(each -> rates.confirmed.put(each.entrant(), (double) each.rate()));
        group(of(Kind.CLIMB, load), Measurement::entrant).forEach((entrant, own) -> {
            Curve curve = new Curve(own);
            rates.medians.put(entrant, curve.crossing());
            curve.rounds().forEach((round, single) -> rates.add(round, entrant, single.crossing()));
            results.add(
                    load.title,
                    entrant.title(),
                    curve.crossing() == 0
                            ? "below " + number(WHOLE, curve.rates().getFirst())
                            : (curve.isOpen() ? "at least " : "") + number(WHOLE, curve.crossing()),
                    series(curve.rounds().values(), Curve::crossing).summary(WHOLE),
                    "" + curve.rounds().size(),
                    rates.confirmed.containsKey(entrant) ? number(WHOLE, rates.confirmed.get(entrant)) : "no");
        });
        addRatios(load.title, rates);
    }

    private void addLoops(String title, List<Measurement> all) {
        Rates rates = new Rates();
        group(all, Measurement::entrant).forEach((entrant, own) -> {
            Series reached = series(own, Measurement::rate);
            rates.medians.put(entrant, reached.median());
            own.forEach(each -> rates.add(each.round(), entrant, each.rate()));
            loops.add(
                    title,
                    entrant.title(),
                    reached.summary(WHOLE),
                    "" + own.size(),
                    "" + sum(own, each -> each.cost().snapshots()),
                    "" + sum(own, each -> each.cost().leaderChanges()));
        });
        addRatios(title, rates);
    }

    private void addRatios(String title, Rates rates) {
        for (Pair pair : PAIRS) {
            Series rounds = new Series(rates.rounds.values().stream()
                    .filter(round -> pair.hasBest(round, rates.medians))
                    .flatMap(round -> pair.ratio(round).stream())
                    .toList());
            String confirmed = pair.ratio(rates.confirmed)
                    .filter(any -> pair.hasBest(rates.confirmed, rates.medians))
                    .map(ratio -> number("%.2f", ratio))
                    .orElse("-");
            pair.ratio(rates.medians)
                    .ifPresent(ratio -> ratios.add(
                            title,
                            pair.title,
                            number("%.2f", ratio),
                            rounds.asRatio(),
                            "" + rounds.values().size(),
                            confirmed));
        }
    }

    private void addDetails(List<Measurement> own) {
        Measurement first = own.getFirst();
        long seconds = sum(own, each -> each.outcome().seconds());
        List<Measurement> served =
                own.stream().filter(each -> !each.isOverloaded()).toList();
        details.add(
                first.load().title + (first.kind() == Kind.CLIMB ? "" : " (" + Options.name(first.kind()) + ")"),
                first.entrant().title(),
                number(WHOLE, first.rate()),
                "" + own.size(),
                "" + (own.size() - served.size()),
                number("%.1f", series(own, each -> each.outcome().p50()).median()),
                series(own, each -> each.outcome().p99()).summary("%.0f"),
                sum(own, each -> each.outcome().slowSeconds()) + " of " + seconds,
                series(served, each -> each.cost().cpuMicros()).summary("%.1f"),
                "" + sum(own, each -> each.outcome().failed()),
                "" + sum(own, each -> each.cost().snapshots()),
                "" + sum(own, each -> each.cost().leaderChanges()),
                "" + sum(own, each -> each.cost().compilingMillis()) / Math.max(1, seconds));
    }

    private List<Measurement> of(Kind kind, Load load) {
        return samples.stream()
                .filter(each -> each.kind() == kind && each.load() == load)
                .toList();
    }

    private static <K extends Comparable<K>> Map<K, List<Measurement>> group(
            List<Measurement> all, Function<Measurement, K> key) {
        return all.stream().collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
    }

    private static <T> Series series(Collection<T> all, ToDoubleFunction<T> value) {
        return new Series(all.stream().map(value::applyAsDouble).toList());
    }

    private static long sum(List<Measurement> all, ToLongFunction<Measurement> value) {
        return all.stream().mapToLong(value).sum();
    }

    private static String number(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }
}
