package io.muster.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Writes the tables and charts of the performance page from the samples of a comparison. */
final class Report {
    static final String SAMPLES = "samples.csv";

    private static final List<Entrant> CHARTED =
            List.of(Entrant.BEAN, Entrant.MUSTER, Entrant.JGROUPS, Entrant.JRAFT, Entrant.AERON);
    private static final List<Entrant> COLUMNS = List.of(Entrant.MUSTER, Entrant.JGROUPS, Entrant.JRAFT, Entrant.AERON);

    private final Results results;
    private final StringBuilder text = new StringBuilder();

    private Report(Results results) {
        this.results = results;
    }

    static void write(Path directory, String command) throws IOException {
        Results results = new Results(directory.resolve(SAMPLES));
        Report report = new Report(results);
        report.text.append("    ").append(command.strip()).append("\n\n").append(machine(directory));
        report.text.append(" Medians of ").append(results.rounds()).append(" rounds.\n");
        report.bean();
        report.throughput();
        report.floor();
        report.latency();
        report.baseline(Entrant.BEAN, Entrant.BASELINE_BEAN);
        report.baseline(Entrant.MUSTER, Entrant.BASELINE);
        Files.writeString(directory.resolve("comparison.md"), report.text);
        List<Scenario> closed =
                closedLoops().filter(each -> !results.entrants(each).isEmpty()).toList();
        Files.writeString(
                directory.resolve("writes.svg"),
                BarChart.draw(
                        "Durable writes per second",
                        results,
                        CHARTED,
                        closed.stream()
                                .filter(each ->
                                        !each.reads() && each.bytes() == 16 && each.origin() == Scenario.Origin.LEADER)
                                .toList()));
        Files.writeString(
                directory.resolve("reads.svg"),
                BarChart.draw(
                        "Linearizable reads per second",
                        results,
                        COLUMNS,
                        closed.stream().filter(Scenario::reads).toList()));
        System.out.println("\n" + report.text + "\nThe tables, charts and samples are in " + directory);
    }

    private static Stream<Scenario> closedLoops() {
        return Scenario.ALL.stream().filter(each -> each.origin() != Scenario.Origin.OPEN_LOOP);
    }

    private static String machine(Path directory) throws IOException {
        Path info = Path.of("/proc/cpuinfo");
        String processor = (Files.exists(info) ? Files.readAllLines(info) : List.<String>of())
                .stream()
                        .filter(line -> line.startsWith("model name"))
                        .map(line -> line.substring(line.indexOf(':') + 1).strip())
                        .findFirst()
                        .orElse(System.getProperty("os.arch"));
        return String.format(
                Locale.ROOT,
                "%d cores (%s), %s, %s, JDK %s.",
                Runtime.getRuntime().availableProcessors(),
                processor,
                System.getProperty("os.name"),
                Files.getFileStore(directory).type(),
                System.getProperty("java.version"));
    }

    private void throughput() {
        List<String> head = new ArrayList<>(List.of("Calls per second"));
        COLUMNS.forEach(entrant -> head.add(entrant.title()));
        head.add("Muster / best peer");
        head(head);
        closedLoops().filter(each -> !results.entrants(each).isEmpty()).forEach(scenario -> {
            List<String> cells = new ArrayList<>(List.of(scenario.title()));
            COLUMNS.forEach(entrant -> cells.add(number(results.values(entrant, scenario, Sample::perSecond))));
            cells.add(ratio(results.ratios(Entrant.MUSTER, scenario, Entrant::isPeer)));
            row(cells);
        });
    }

    private Stream<Scenario> measured(Entrant entrant) {
        return closedLoops().filter(each -> results.entrants(each).contains(entrant));
    }

    private void bean() {
        head(List.of("Calls per second", "Bean", "Bean / best peer", "Bean / plain API"));
        measured(Entrant.BEAN)
                .forEach(scenario -> row(List.of(
                        scenario.title(),
                        number(results.values(Entrant.BEAN, scenario, Sample::perSecond)),
                        ratio(results.ratios(Entrant.BEAN, scenario, Entrant::isPeer)),
                        ratio(results.ratios(Entrant.BEAN, scenario, Entrant.MUSTER::equals)))));
    }

    private void baseline(Entrant own, Entrant other) {
        if (measured(other).findAny().isPresent()) {
            head(List.of("Calls per second", own.title() + " / baseline"));
            measured(other)
                    .forEach(scenario ->
                            row(List.of(scenario.title(), ratio(results.ratios(own, scenario, other::equals)))));
        }
    }

    private void floor() {
        head(List.of("Calls per second", "Floor", "Muster / floor"));
        measured(Entrant.FLOOR)
                .forEach(scenario -> row(List.of(
                        scenario.title(),
                        number(results.values(Entrant.FLOOR, scenario, Sample::perSecond)),
                        ratio(results.ratios(Entrant.MUSTER, scenario, Entrant.FLOOR::equals)))));
    }

    private void latency() {
        for (Scenario scenario : Scenario.ALL) {
            if (scenario.origin() == Scenario.Origin.OPEN_LOOP) {
                head(List.of("Latency at " + scenario.title(), "p50, µs", "p99, µs"));
                results.entrants(scenario)
                        .forEach(entrant -> row(List.of(
                                entrant.title(),
                                number(results.values(entrant, scenario, Sample::p50)),
                                number(results.values(entrant, scenario, Sample::p99)))));
            }
        }
    }

    private void head(List<String> cells) {
        text.append('\n');
        row(cells);
        text.append("|---|").append("---:|".repeat(cells.size() - 1)).append('\n');
    }

    private void row(List<String> cells) {
        text.append("| ").append(String.join(" | ", cells)).append(" |\n");
    }

    private String number(Results.Series series) {
        if (series.isEmpty()) {
            return "-";
        }
        int count = series.values().size();
        return String.format(Locale.ROOT, "%,.0f", series.median())
                + (count < results.rounds() ? " (of " + count + ")" : "");
    }

    private static String ratio(Results.Series series) {
        return series.asRatio();
    }
}
