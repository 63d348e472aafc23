package io.muster.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.testing.scale.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Successive scrapes of one cluster, as a unit test for {@code promtool}. Each scrape is repeated once a minute for
 * longer than any rule waits, so a state that took a second to provoke lasts long enough to fire its alerts.
 */
final class AlertTimeline {
    static final Path RULES = Path.of("../config/deploy/alerts.yaml").toAbsolutePath();

    private static final int MINUTES = 20;

    /** A counter rests for the remainder of its stage, so that its alert ends before the next stage begins. */
    private static final int RISING_MINUTES = 13;

    private final List<Stage> stages = new ArrayList<>();

    /**
     * One state of the cluster.
     *
     * @param rising the metric whose increase since the previous stage recurs every minute, or an empty string
     */
    private record Stage(String name, Map<String, Long> samples, String rising, Set<String> alerts) {}

    void add(String name, Map<String, Long> samples, String rising, Set<String> alerts) {
        stages.add(new Stage(name, samples, rising, alerts));
    }

    Map<String, Long> lastSamples() {
        return stages.getLast().samples;
    }

    Set<String> expectedAlerts() {
        return stages.stream().flatMap(stage -> stage.alerts.stream()).collect(Collectors.toSet());
    }

    /** Asserts that exactly the expected alerts fire during each stage, however briefly. */
    void check(Path promtool, Path directory) throws IOException, InterruptedException {
        Path output = directory.resolve("promtool.txt");
        Path file = Files.writeString(directory.resolve("test.yaml"), unitTest());
        Process process = new ProcessBuilder(promtool.toString(), "test", "rules", file.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(Timeouts.seconds(60)), "promtool has not finished");
            assertEquals(0, process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    private String unitTest() throws IOException {
        String rules = Files.readString(RULES);
        StringBuilder text =
                new StringBuilder("rule_files: ['" + RULES + "']\ntests:\n- interval: 1m\n  input_series:\n");
        Set<String> all = new TreeSet<>();
        stages.forEach(stage -> all.addAll(stage.samples.keySet()));
        // Most series appear in no rule, and would only slow promtool down.
        all.removeIf(series -> !rules.contains(series.substring(0, series.indexOf('{'))));
        all.forEach(series -> text.append("  - series: '" + series + "'\n    values: " + values(series) + "\n"));
        text.append("  promql_expr_test:\n");
        for (int i = 0; i < stages.size(); i++) {
            Stage stage = stages.get(i);
            // The comment in the query names the stage in promtool's report.
            text.append("""
                      - expr: 'group by (alertname) (max_over_time(ALERTS{alertstate="firing"}[%ds])) # %s'
                        eval_time: %dm
                        exp_samples: [%s]
                    """.formatted(
                            MINUTES * 60 - 30,
                            stage.name,
                            (i + 1) * MINUTES - 1,
                            stage.alerts.stream()
                                    .map(alert -> "{labels: '{alertname=\"" + alert + "\"}', value: 1}")
                                    .collect(Collectors.joining(", "))));
        }
        return text.toString();
    }

    private String values(String series) {
        StringJoiner values = new StringJoiner(" ");
        long previous = 0;
        // Later stages keep the repeated increases, because Prometheus takes a lower value for a restart.
        long repeated = 0;
        for (Stage stage : stages) {
            Long value = stage.samples.get(series);
            if (value == null) {
                values.add("stale " + String.join(" ", Collections.nCopies(MINUTES - 1, "_")));
                previous = 0;
                repeated = 0;
            } else {
                long step = series.startsWith(stage.rising + "{") ? value - previous : 0;
                for (int minute = 0; minute < MINUTES; minute++) {
                    values.add(Long.toString(value + repeated));
                    repeated += minute < RISING_MINUTES ? step : 0;
                }
                previous = value;
            }
        }
        return values.toString();
    }
}
