package io.muster.bench;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Fills the heaps of three node processes to 60 % with one bean, and replaces its rows as fast as possible. It reports
 * refusals, elections, the forced collections and the rate. With {@code BENCH_BASELINE}, it repeats that on that build.
 *
 * <p>Arguments: a directory for the data, then optionally the seconds, the heap in MiB, and flags for the nodes.
 */
public final class HeapBenchmark {
    private static final int LIVE_PER_MILLE = 600;
    private static final int PROBE_ROWS = 100_000;
    private static final int BASELINE_SECONDS_MAX = 180;
    private static final int WARM_UP_SECONDS = 20;

    private final List<Process> nodes = new ArrayList<>();

    private HeapBenchmark() {}

    /**
     * Runs the benchmark, and prints two lines for each build.
     *
     * @param args see the class comment
     * @throws Exception if a node fails
     */
    public static void main(String[] args) throws Exception {
        int seconds = args.length > 1 ? Integer.parseInt(args[1]) : 600;
        List<String> flags = new ArrayList<>(List.of("-Xmx" + (args.length > 2 ? args[2] : "1434") + "m"));
        Stream.of(args).skip(3).forEach(flags::add);
        NodeProcesses.clear(Path.of(args[0]));
        new HeapBenchmark().run(Path.of(args[0], "current"), seconds, flags);
        String baseline = System.getenv("BENCH_BASELINE");
        if (baseline != null) {
            flags.addAll(List.of("-cp", baseline + File.pathSeparator + System.getProperty("java.class.path")));
            new HeapBenchmark().run(Path.of(args[0], "baseline"), Math.min(seconds, BASELINE_SECONDS_MAX), flags);
        }
    }

    private void run(Path directory, int seconds, List<String> flags) throws IOException, InterruptedException {
        NodeProcesses.clear(directory);
        List<Integer> ports = NodeProcesses.ports();
        try {
            for (int i = 0; i < ports.size(); i++) {
                nodes.add(NodeProcesses.start(HeapNode.class, i, ports, directory, "", flags.toArray(String[]::new)));
            }
            int rows = fill();
            askAll("snapshot", 0, 0);
            long term = term();
            long pause = 0;
            long live = 0;
            for (Process node : nodes) {
                long[] collected = ask(node, "collect", 0, 0);
                pause = Math.max(pause, collected[0]);
                live = Math.max(live, collected[1]);
            }
            System.out.printf(
                    "%s: %d rows, %d %% live; a full collection on each idle node takes up to %d ms; %d elections%n",
                    directory.getFileName(), rows, live / 10, pause, term() - term);
            askAll("churn", rows, WARM_UP_SECONDS);
            report(askAll("churn", rows, seconds), seconds, term() - term);
        } finally {
            for (Process node : nodes) {
                node.destroyForcibly().waitFor();
            }
        }
    }

    /** Adds rows until the heap has its share, and returns their number. */
    private int fill() throws IOException {
        Process first = nodes.getFirst();
        long empty = ask(first, "collect", 0, 0)[1];
        int rows = 0;
        for (int next = PROBE_ROWS; next - rows > rows / 100; ) {
            ask(first, "fill", rows, next);
            rows = next;
            long live = ask(first, "collect", 0, 0)[1];
            next = (int) Math.min(4L * rows, rows * (LIVE_PER_MILLE - empty) / Math.max(1, live - empty));
        }
        return rows;
    }

    private static void report(List<long[]> answers, int seconds, long elections) {
        long[] all = new long[6];
        for (long[] answer : answers) {
            for (int i = 0; i < all.length; i++) {
                all[i] = i < 4 ? all[i] + answer[i] : Math.max(all[i], answer[i]);
            }
        }
        System.out.printf(
                "  %d writes/s, %d refusals, %d other failures, %d elections, %d forced collections;"
                        + " longest write %d ms, longest forced collection %d ms%n",
                all[0] / seconds, all[1], all[2], elections, all[3], all[4], all[5]);
    }

    private long term() throws IOException {
        return ask(nodes.getFirst(), "term", 0, 0)[0];
    }

    private List<long[]> askAll(String verb, int first, int second) throws IOException {
        for (Process node : nodes) {
            tell(node, verb, first, second);
        }
        List<long[]> answers = new ArrayList<>();
        for (Process node : nodes) {
            answers.add(answer(node));
        }
        return answers;
    }

    private static long[] ask(Process node, String verb, int first, int second) throws IOException {
        tell(node, verb, first, second);
        return answer(node);
    }

    private static void tell(Process node, String verb, int first, int second) throws IOException {
        node.outputWriter().write(verb + " " + first + " " + second + "\n");
        node.outputWriter().flush();
    }

    private static long[] answer(Process node) throws IOException {
        String line = node.inputReader().readLine();
        if (line == null) {
            throw new IOException("a node has failed; see its log");
        }
        return Stream.of(line.split(" ", -1))
                .filter(word -> !word.isEmpty())
                .mapToLong(Long::parseLong)
                .toArray();
    }
}
