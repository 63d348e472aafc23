package io.muster.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Rolls a changed write out over three node processes, and back, while they make 300 writes a second. It reports the
 * longest write, the pause of each switch beside its prediction, and the extra heap.
 *
 * <p>Arguments: a directory for the data, then optionally scenarios such as {@code immutable=300000}. The kinds are
 * {@code immutable}, {@code mutable}, {@code migration} and {@code heap}.
 */
public final class SwitchBenchmark {
    private static final List<String> SCENARIOS =
            List.of("immutable=300000", "immutable=3000000", "heap=3000000", "mutable=300000", "migration=3000000");
    private static final Pattern PAUSE = Pattern.compile("after a pause of (\\d+) ms; this node applies");
    private static final Pattern PREDICTION = Pattern.compile("predicts a pause of (\\d+) ms");

    private final Path directory;
    private final List<Integer> ports;
    private final String kind;
    private final String count;
    private final List<Process> nodes = new ArrayList<>();

    /** What the nodes have seen: the longest write, the largest live heap and the failed calls. */
    private record Seen(long writeNanos, long heapBytes, long failures) {
        static final Seen NOTHING = new Seen(0, 0, 0);

        Seen and(Seen other) {
            return new Seen(
                    Math.max(writeNanos, other.writeNanos),
                    Math.max(heapBytes, other.heapBytes),
                    failures + other.failures);
        }
    }

    private SwitchBenchmark(Path directory, List<Integer> ports, String kind, String count) {
        this.directory = directory;
        this.ports = ports;
        this.kind = kind;
        this.count = count;
    }

    /**
     * Runs the scenarios, and prints a line for each rollout.
     *
     * @param args see the class comment
     * @throws Exception if a node fails
     */
    public static void main(String[] args) throws Exception {
        List<Integer> ports = NodeProcesses.ports();
        NodeProcesses.clear(Path.of(args[0]));
        for (String scenario : args.length > 1 ? List.of(args).subList(1, args.length) : SCENARIOS) {
            String[] parts = scenario.split("=", 2);
            SwitchBenchmark benchmark =
                    new SwitchBenchmark(Path.of(args[0], parts[0] + "-" + parts[1]), ports, parts[0], parts[1]);
            try {
                benchmark.run();
            } finally {
                for (Process node : benchmark.nodes) {
                    node.destroyForcibly().waitFor();
                }
            }
        }
    }

    private void run() throws IOException, InterruptedException {
        NodeProcesses.clear(directory);
        for (int i = 0; i < ports.size(); i++) {
            nodes.add(start(i, "Accounts"));
        }
        askAll("ready");
        ask(0, "fill");
        askAll("snapshot");
        if (kind.equals("heap")) {
            askAll("heap");
            System.out.println(count + " records at rest: live heap " + (askAll("stop").heapBytes >> 20) + " MiB");
        }
        rollOut("rollout", kind.equals("migration") ? "Migrating" : "Changed");
        if (kind.equals("immutable") || kind.equals("mutable")) {
            rollOut("rollback", "Accounts");
        }
    }

    private Process start(int node, String build) throws IOException {
        return NodeProcesses.start(SwitchNode.class, node, ports, directory, build, "-Xmx3g");
    }

    private void rollOut(String name, String build) throws IOException, InterruptedException {
        String work = kind.equals("heap") ? "watch" : "load";
        int logged = log().length();
        askAll(work);
        // The first calls of a process load classes, with or without a rollout.
        Thread.sleep(2_000);
        askAll("stop");
        askAll(work);
        Seen seen = Seen.NOTHING;
        for (int i = 0; i < nodes.size(); i++) {
            seen = seen.and(ask(i, "stop"));
            nodes.get(i).outputWriter().close();
            if (!nodes.get(i).waitFor(2, TimeUnit.MINUTES)) {
                throw new IOException("node " + (i + 1) + " does not stop");
            }
            nodes.set(i, start(i, build));
            ask(i, "ready");
            ask(i, work);
        }
        Thread.sleep(2_000);
        report(name, seen.and(askAll("stop")), log().substring(logged));
    }

    private void report(String name, Seen seen, String log) {
        String figures = kind.equals("heap")
                ? "live heap " + (seen.heapBytes >> 20) + " MiB"
                : "longest write %d ms, %d failed calls, pause %s ms, predicted %s ms"
                        .formatted(seen.writeNanos / 1_000_000, seen.failures, last(PAUSE, log), last(PREDICTION, log));
        System.out.println(count + " records, " + kind + ", " + name + ": " + figures);
    }

    private static String last(Pattern figure, String log) {
        return figure.matcher(log).results().map(found -> found.group(1)).reduce("?", (_, next) -> next);
    }

    /** The second node makes the switch due, and is not ready before it has ended. */
    private String log() throws IOException {
        return Files.readString(directory.resolve("n2.log"), StandardCharsets.ISO_8859_1);
    }

    private Seen askAll(String verb) throws IOException {
        Seen seen = Seen.NOTHING;
        for (int i = 0; i < nodes.size(); i++) {
            seen = seen.and(ask(i, verb));
        }
        return seen;
    }

    private Seen ask(int node, String verb) throws IOException {
        Process process = nodes.get(node);
        process.outputWriter().write(verb + " " + count + " " + kind + "\n");
        process.outputWriter().flush();
        String answer = process.inputReader().readLine();
        if (answer == null) {
            throw new IOException(
                    "node " + (node + 1) + " has failed during '" + verb + "'; see its log in " + directory);
        }
        String[] numbers = answer.split(" ", -1);
        return new Seen(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), Long.parseLong(numbers[2]));
    }
}
