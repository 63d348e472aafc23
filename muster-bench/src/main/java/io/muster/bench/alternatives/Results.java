package io.muster.bench.alternatives;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** The samples of a table, one for each measure, system and round. */
final class Results {
    private final Map<String, Map<Product, Series>> measures = new LinkedHashMap<>();

    private static final class Series {
        final List<Double> values = new ArrayList<>();
        long failed;
    }

    /** Adds a sample, and shows it as progress. */
    void add(String measure, Product product, double value, long failed) {
        Series series = measures.computeIfAbsent(measure, _ -> new EnumMap<>(Product.class))
                .computeIfAbsent(product, _ -> new Series());
        series.values.add(value);
        series.failed += failed;
        System.err.println(measure + ", " + product.title + ": " + rounded(value) + ", " + failed + " failed");
    }

    /** Prints Markdown. Each ratio compares two samples of one round. */
    void print(String heading, List<Product> products) {
        System.out.println("## " + heading + "\n");
        System.out.println("| Measure | System | Median (range) | Muster / this | Failed calls |");
        System.out.println("|---|---|---:|---:|---:|");
        measures.forEach((measure, systems) -> systems.forEach((product, series) -> {
            Series muster = systems.get(Product.MUSTER);
            String ratio = muster == null || product == Product.MUSTER ? "" : summary(ratios(muster, series));
            System.out.printf(
                    "| %s | %s | %s | %s | %d |%n",
                    measure, product.title, summary(series.values), ratio, series.failed);
        }));
        System.out.println("\n| System | Promise |\n|---|---|");
        products.forEach(product -> System.out.println("| " + product.title + " | " + product.promise + " |"));
        System.out.println();
    }

    private static List<Double> ratios(Series ours, Series theirs) {
        return IntStream.range(0, ours.values.size())
                .mapToObj(round -> ours.values.get(round) / theirs.values.get(round))
                .toList();
    }

    private static String summary(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        double median = (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
        return rounded(median) + " (" + rounded(sorted.getFirst()) + " to " + rounded(sorted.getLast()) + ")";
    }

    private static String rounded(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).round(new MathContext(3)).toPlainString()
                : "none";
    }
}
