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

    boolean isCounter() {
        return name.endsWith("_total");
    }
}
