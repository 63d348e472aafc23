package io.muster.cdi.metrics;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed metric name, such as {@code muster_read_total{consistency="local"}}.
 *
 * @param name the name without labels
 * @param labels the labels, in order
 */
record MetricName(String name, Map<String, String> labels) {
    private static final Pattern LABEL = Pattern.compile("([a-zA-Z_]\\w*)=\"([^\"]*)\"");

    private static final Pattern HISTOGRAM_SERIES =
            Pattern.compile("muster_\\w+_latency_microseconds_(bucket|count|sum)");

    static MetricName of(String text) {
        int brace = text.indexOf('{');
        if (brace < 0) {
            return new MetricName(text, Map.of());
        }
        Map<String, String> labels = new LinkedHashMap<>();
        Matcher label = LABEL.matcher(text.substring(brace));
        while (label.find()) {
            labels.put(label.group(1), label.group(2));
        }
        return new MetricName(text.substring(0, brace), labels);
    }

    /** Returns whether this is a series of a latency histogram, which a library with histograms produces itself. */
    boolean isOfHistogram() {
        return HISTOGRAM_SERIES.matcher(name).matches();
    }

    boolean isCounter() {
        return name.endsWith("_total");
    }
}
