package io.muster.service.management.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The descriptions of Muster's own metrics. */
final class MetricsCatalog {
    private static final Pattern LINE = Pattern.compile("(\\w+)(?:\\{([\\w,]+)})? (.+)");

    /** The metrics by name, in the order of the manual. */
    static final Map<String, Metric> ALL = read();

    record Metric(String section, String name, String labels, String help) {}

    private MetricsCatalog() {}

    private static Map<String, Metric> read() {
        Map<String, Metric> all = new LinkedHashMap<>();
        String section = "";
        try (InputStream in = Objects.requireNonNull(MetricsCatalog.class.getResourceAsStream("metrics.txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\\R", -1)) {
                Matcher metric = LINE.matcher(line);
                if (line.startsWith("[")) {
                    section = line.substring(1, line.length() - 1);
                } else if (metric.matches()) {
                    String name = metric.group(1);
                    all.put(name, new Metric(section, name, Objects.toString(metric.group(2), ""), metric.group(3)));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Collections.unmodifiableMap(all);
    }
}
