package io.muster.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures the cost of many idle groups on three node processes: the time until all have a leader, their idle resource
 * use, and the time to re-elect leaders after a node is killed.
 */
public final class GroupsBenchmark {
    private static final int NODES = 3;
    private static final int CALM_SECONDS = 30;
    private static final int IDLE_SECONDS = 20;

    private final List<BenchmarkProcess> nodes = new ArrayList<>();

    private GroupsBenchmark() {}

    /**
     * Runs the benchmark and prints its figures.
     *
     * @param args directory for the data, then the number of groups (10000 if left out)
     * @throws IOException if a process cannot be started
     * @throws InterruptedException if the wait is interrupted
     */
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length < 1) {
            throw new IllegalArgumentException("usage: GroupsBenchmark DIRECTORY [GROUPS]");
        }
        Path directory = Path.of(args[0]).toAbsolutePath();
        int groups = Integer.parseInt(args.length > 1 ? args[1] : "10000");
        NodeProcesses.clear(directory);
        GroupsBenchmark benchmark = new GroupsBenchmark();
        try {
            benchmark.run(directory, groups);
        } finally {
            benchmark.nodes.forEach(BenchmarkProcess::kill);
        }
    }

    private void run(Path directory, int groups) throws IOException, InterruptedException {
        List<Integer> ports = NodeProcesses.ports();
        for (int i = 0; i < NODES; i++) {
            nodes.add(new BenchmarkProcess(
                    NodeProcesses.start(GroupsNode.class, i, ports, directory, Integer.toString(groups))));
        }
        for (BenchmarkProcess node : nodes) {
            node.hear();
        }
        long started = System.nanoTime();
        report(
                "all %d groups have a leader %.1f s after the last node has started; the nodes lead %s",
                groups, started);
        TimeUnit.SECONDS.sleep(CALM_SECONDS);
        idle("idle");
        List<Long> heap = ask("heap");
        say(
                "heap: %s KiB a group",
                heap.stream()
                        .map(bytes -> bytes / groups / 1024.0)
                        .map(GroupsBenchmark::round)
                        .toList());
        BenchmarkProcess dead = nodes.removeFirst();
        dead.kill();
        long died = System.nanoTime();
        report("all %d groups have a leader %.1f s after a node was killed; the others lead %s", groups, died);
        TimeUnit.SECONDS.sleep(CALM_SECONDS);
        idle("idle without that node");
    }

    private void report(String text, int groups, long since) throws IOException {
        nodes.forEach(node -> node.say("led " + (nodes.size() < NODES ? "n1" : "-")));
        List<Long> led = new ArrayList<>();
        for (BenchmarkProcess node : nodes) {
            led.add(Long.parseLong(node.hear()));
        }
        say(text, groups, (System.nanoTime() - since) / 1e9, led);
    }

    private void idle(String when) throws IOException, InterruptedException {
        List<Long> before = ask("processor");
        long from = System.nanoTime();
        TimeUnit.SECONDS.sleep(IDLE_SECONDS);
        List<Long> after = ask("processor");
        double nanos = System.nanoTime() - from;
        List<String> shares = new ArrayList<>();
        for (int i = 0; i < after.size(); i++) {
            shares.add(round(100 * (after.get(i) - before.get(i)) / nanos));
        }
        say("%s: %s %% of a core a node", when, shares);
    }

    private List<Long> ask(String question) throws IOException {
        nodes.forEach(node -> node.say(question));
        List<Long> answers = new ArrayList<>();
        for (BenchmarkProcess node : nodes) {
            answers.add(Long.parseLong(node.hear()));
        }
        return answers;
    }

    private static String round(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    static void say(String text, Object... values) {
        System.out.printf(Locale.ROOT, text + "%n", values);
    }
}
