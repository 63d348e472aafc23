package io.muster.service.management.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes metrics in the text format of Prometheus, in which the series of one family must be adjacent. */
final class PrometheusText {
    private static final Pattern BOUND = Pattern.compile("[{,]le=\"(\\d{1,18})\"");

    private PrometheusText() {}

    static String of(SortedMap<String, Long> metrics) {
        Map<String, List<String>> families = new TreeMap<>();
        for (String series : metrics.keySet()) {
            String name = series.split("\\{", 2)[0];
            String stem = name.replaceFirst("_(bucket|sum|count)$", "");
            families.computeIfAbsent(isHistogram(stem, metrics) ? stem : name, _ -> new ArrayList<>())
                    .add(series);
        }
        StringBuilder text = new StringBuilder();
        families.forEach((family, all) -> {
            String type = isHistogram(family, metrics) ? "histogram" : family.endsWith("_total") ? "counter" : "gauge";
            MetricsCatalog.Metric known = MetricsCatalog.ALL.get(family);
            if (known != null) {
                text.append("# HELP %s %s\n".formatted(family, known.help()));
            }
            text.append("# TYPE %s %s\n".formatted(family, type));
            all.sort(Comparator.comparingLong(PrometheusText::bound));
            all.forEach(series ->
                    text.append(series).append(' ').append(metrics.get(series)).append('\n'));
        });
        return text.toString();
    }

    private static boolean isHistogram(String name, Map<String, Long> metrics) {
        return metrics.containsKey(name + "_bucket{le=\"+Inf\"}");
    }

    private static long bound(String series) {
        Matcher bound = BOUND.matcher(series);
        return bound.find() ? Long.parseLong(bound.group(1)) : Long.MAX_VALUE;
    }
}
