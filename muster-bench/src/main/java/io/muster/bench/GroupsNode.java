package io.muster.bench;

import io.muster.MusterNode;
import io.muster.spi.CommandHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** A node process with many idle groups. It answers the queries of {@link GroupsBenchmark}, one per line. */
public final class GroupsNode {

    private static final long LOOK_NANOS = 10_000_000;

    private final MusterNode node;
    private final List<String> groups;

    private GroupsNode(MusterNode node, List<String> groups) {
        this.node = node;
        this.groups = groups;
    }

    /**
     * Runs one node until its standard input ends.
     *
     * @param args node id, port, peers, data directory, number of groups
     * @throws IOException if the standard input cannot be read
     */
    public static void main(String[] args) throws IOException {
        long before = heap();
        List<String> groups = IntStream.range(0, Integer.parseInt(args[4]))
                .mapToObj(i -> "g" + i)
                .toList();
        MusterNode.Builder builder = NodeProcesses.builder(args);
        groups.forEach(group -> builder.handler(group, CommandHandler.NONE));
        try (MusterNode node = builder.start();
                BufferedReader questions =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            System.out.println("started");
            GroupsNode here = new GroupsNode(node, groups);
            for (String line = questions.readLine(); line != null; line = questions.readLine()) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "led" -> System.out.println(here.awaitLeaders(words[1]));
                    case "processor" -> System.out.println(processor());
                    case "heap" -> System.out.println(heap() - before);
                    default -> throw new IllegalArgumentException("unknown query: " + line);
                }
            }
        }
    }

    private static long processor() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
    }

    static long heap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** Waits until each group has a leader, and not the one that is gone; tells how many this node leads. */
    private long awaitLeaders(String gone) {
        for (String group : groups) {
            while (!isLed(group, gone)) {
                LockSupport.parkNanos(LOOK_NANOS);
            }
        }
        return groups.stream().filter(node::isLeader).count();
    }

    private boolean isLed(String group, String gone) {
        String leader = node.glance(group).leaderId();
        // one that leads here has committed something in its term, and its quorum answers
        return leader != null && !leader.equals(gone) && (!leader.equals(node.id()) || node.isLeader(group));
    }
}
