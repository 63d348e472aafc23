package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** The samples of a comparison. Ratios are formed within a round, because the machine's speed drifts. */
final class Results {
    private record Row(int round, Entrant entrant, Scenario scenario, Sample sample) {}

    /** The values of one cell over the rounds, in ascending order. */
    record Series(List<Double> values) {
        Series {
            values = values.stream().sorted().toList();
        }

        boolean isEmpty() {
            return values.isEmpty();
        }

        double median() {
            return (values.get((values.size() - 1) / 2) + values.get(values.size() / 2)) / 2;
        }

        /** Returns the median with the range, each number in the given format. */
        String summary(String number) {
            return isEmpty()
                    ? "-"
                    : String.format(
                            Locale.ROOT,
                            "N (N to N)".replace("N", number),
                            median(),
                            values.getFirst(),
                            values.getLast());
        }

        /** Returns the summary of ratios, which are level if their range includes 1. */
        String asRatio() {
            return summary("%.2f") + (!isEmpty() && values.getFirst() <= 1 && values.getLast() >= 1 ? ", level" : "");
        }
    }

    private final List<Row> rows = new ArrayList<>();

    Results(Path file) throws IOException {
        for (String line : Files.readAllLines(file).stream().skip(1).toList()) {
            String[] parts = line.split(",", 4);
            rows.add(new Row(
                    Integer.parseInt(parts[0]),
                    Entrant.valueOf(parts[1]),
                    Scenario.parse(parts[2]),
                    Sample.parse(parts[3])));
        }
    }

    int rounds() {
        return rows.stream().mapToInt(Row::round).max().orElse(0);
    }

    Series values(Entrant entrant, Scenario scenario, ToDoubleFunction<Sample> value) {
        return new Series(of(scenario, entrant::equals).stream()
                .map(row -> value.applyAsDouble(row.sample))
                .toList());
    }

    /** Divides a system's throughput by the highest among other systems in the same round. */
    Series ratios(Entrant entrant, Scenario scenario, Predicate<Entrant> others) {
        List<Double> ratios = new ArrayList<>();
        long expected = entrants(scenario).stream().filter(others).count();
        for (Row own : of(scenario, entrant::equals)) {
            List<Row> round = of(scenario, others).stream()
                    .filter(row -> row.round == own.round)
                    .toList();
            // A round that lacks a system would be compared with a slower one.
            round.stream()
                    .filter(row -> round.size() == expected)
                    .mapToDouble(row -> row.sample.perSecond())
                    .max()
                    .ifPresent(best -> ratios.add(own.sample.perSecond() / best));
        }
        return new Series(ratios);
    }

    /** Returns the systems that have a sample of a scenario. */
    List<Entrant> entrants(Scenario scenario) {
        return Arrays.stream(Entrant.values())
                .filter(each -> !of(scenario, each::equals).isEmpty())
                .toList();
    }

    private List<Row> of(Scenario scenario, Predicate<Entrant> entrants) {
        return rows.stream()
                .filter(row -> row.scenario.equals(scenario) && entrants.test(row.entrant))
                .toList();
    }
}
