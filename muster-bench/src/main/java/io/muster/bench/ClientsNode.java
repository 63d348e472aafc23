package io.muster.bench;

import io.muster.MusterNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A member process. It answers the queries of {@link ClientsBenchmark}, one per line. */
public final class ClientsNode {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final byte[] NOTHING = {};

    private ClientsNode() {}

    /** Completes the settings that members and clients share. All connections use TLS. */
    static MusterNode start(MusterNode.Builder builder, String role) {
        return builder.clusterName("benchmark")
                .property("muster.role", role)
                .property("muster.auth.secret", "a secret that only the benchmark uses")
                .handler(MusterNode.DEFAULT_GROUP, (_, _) -> NOTHING)
                .start();
    }

    /**
     * Runs one node until its standard input ends.
     *
     * @param args node id, port, peers, data directory, role
     * @throws IOException if the standard input cannot be read
     */
    public static void main(String[] args) throws IOException {
        try (MusterNode node = start(NodeProcesses.builder(args), args[4]);
                BufferedReader questions =
                        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = questions.readLine(); line != null; line = questions.readLine()) {
                System.out.println(answer(node, line.split(" ", -1)));
            }
        }
    }

    private static Object answer(MusterNode node, String[] words) {
        return switch (words[0]) {
            case "leader" -> node.awaitLeader(TIMEOUT);
            case "clients" -> node.metrics().getOrDefault("muster_clients_connected", 0L);
            case "threads" -> ManagementFactory.getThreadMXBean().getThreadCount();
            case "memory" ->
                GroupsNode.heap()
                        + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                                .sum();
            case "processor" ->
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
            default -> throw new IllegalArgumentException("unknown query: " + words[0]);
        };
    }
}
