package io.muster.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Compares the longest calls during snapshots of mutable and of immutable values. Three node processes make 1,000
 * writes a second, each followed by a linearizable read, and are then all asked for a snapshot at once.
 *
 * <p>Arguments: a directory for the data, then optionally the rounds, the entries and the bytes of each entry.
 */
public final class PauseBenchmark {
    private static final List<String> GROUPS = List.of("mutable", "immutable");
    /** The load before the snapshots, and after them while the last replica catches up. */
    private static final long MARGIN_MILLIS = 2_000;

    private final List<Process> nodes = new ArrayList<>();
    private final String size;

    private PauseBenchmark(String size) {
        this.size = size;
    }

    /** The longest calls of a round on any node, in milliseconds. */
    private record Longest(double write, double read) {}

    /**
     * Runs a round to warm up and then the measured ones, and prints each and the medians.
     *
     * @param args see the class comment
     * @throws Exception if a node or a call fails
     */
    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        PauseBenchmark benchmark =
                new PauseBenchmark((args.length > 2 ? args[2] : "1000000") + " " + (args.length > 3 ? args[3] : "180"));
        NodeProcesses.clear(directory);
        List<Integer> ports = NodeProcesses.ports();
        try {
            for (int i = 0; i < ports.size(); i++) {
                benchmark.nodes.add(NodeProcesses.start(PauseNode.class, i, ports, directory, "", "-Xmx2g"));
            }
            benchmark.run(args.length > 1 ? Integer.parseInt(args[1]) : 3);
        } finally {
            benchmark.nodes.forEach(Process::destroyForcibly);
        }
    }

    private void run(int rounds) throws IOException, InterruptedException {
        for (String group : GROUPS) {
            ask(nodes.subList(0, 1), "fill", group);
        }
        for (String group : GROUPS) {
            round("warm-up", group);
        }
        List<Longest> mutable = new ArrayList<>();
        List<Longest> immutable = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            mutable.add(round("round " + round, "mutable"));
            immutable.add(round("round " + round, "immutable"));
        }
        summarize("mutable", mutable);
        summarize("immutable", immutable);
        System.out.println("longest write, mutable / immutable: "
                + Rounds.summary(IntStream.range(0, rounds)
                        .mapToObj(i -> mutable.get(i).write / immutable.get(i).write)
                        .toList()));
    }

    private static void summarize(String group, List<Longest> rounds) {
        System.out.println(group + ", ms: longest write "
                + Rounds.summary(rounds.stream().map(Longest::write).toList()) + ", longest read "
                + Rounds.summary(rounds.stream().map(Longest::read).toList()));
    }

    private Longest round(String name, String group) throws IOException, InterruptedException {
        ask(nodes, "start", group);
        Thread.sleep(MARGIN_MILLIS);
        long began = System.nanoTime();
        ask(nodes, "snapshot", group);
        double seconds = (System.nanoTime() - began) / 1e9;
        Thread.sleep(MARGIN_MILLIS);
        Longest longest = ask(nodes, "stop", group);
        System.out.printf(
                Locale.ROOT,
                "%s, %s: longest write %.0f ms, longest read %.0f ms, three snapshots in %.1f s%n",
                name,
                group,
                longest.write,
                longest.read,
                seconds);
        return longest;
    }

    /** Has some nodes run a command at the same time. */
    private Longest ask(List<Process> some, String verb, String group) throws IOException {
        for (Process node : some) {
            node.outputWriter().write(verb + " " + group + " " + size + "\n");
            node.outputWriter().flush();
        }
        long write = 0;
        long read = 0;
        for (Process node : some) {
            String answer = node.inputReader().readLine();
            if (answer == null || !answer.endsWith(" 0")) {
                throw new IOException("a node or a call has failed during '" + verb + "'; see the nodes' logs");
            }
            String[] numbers = answer.split(" ", -1);
            write = Math.max(write, Long.parseLong(numbers[0]));
            read = Math.max(read, Long.parseLong(numbers[1]));
        }
        return new Longest(write / 1e6, read / 1e6);
    }
}
