package io.muster.testing.process;

import io.muster.testing.proxy.FreePort;
import io.muster.testing.proxy.Links;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A cluster of node processes on the loopback address. Each node has its own data directory and reaches every other
 * node through a proxy. The command line may contain these placeholders:
 *
 * <ul>
 *   <li>{@code {id}}: the node id: n1, n2, ...
 *   <li>{@code {http}}: the HTTP port
 *   <li>{@code {port}}: the port on which the node listens for peers
 *   <li>{@code {peers}}: the value for {@code muster.peers}, with proxy addresses for the other nodes
 *   <li>{@code {advertise}}: the value for {@code muster.node.advertise}. With proxies this is an unused address,
 *       because nodes would otherwise use it to bypass a faulty proxy
 *   <li>{@code {data}}: the data directory
 * </ul>
 */
public final class ProcessCluster implements AutoCloseable {
    private static final Duration START_TIMEOUT = Timeouts.minutes(4);
    private static final Duration LEADER_TIMEOUT = Timeouts.seconds(30);
    private static final int SHOWN_LINES = 25;
    private static final int CLOSED_PORT = 1;

    private final List<FreePort> ports = new ArrayList<>();
    private final List<NodeProcess> nodes = new ArrayList<>();
    private final Links links;

    private ProcessCluster(int size, int founders, Path directory, List<String> command, boolean proxies) {
        SequencedMap<String, Integer> clusterPorts = new LinkedHashMap<>();
        for (int i = 1; i <= size; i++) {
            clusterPorts.put("n" + i, lease());
        }
        links = new Links(proxies ? clusterPorts : new LinkedHashMap<>());
        clusterPorts.forEach((id, port) -> {
            int http = lease();
            Path data = directory.resolve(id);
            boolean joins = nodes.size() >= founders;
            SequencedMap<String, Integer> known = new LinkedHashMap<>(clusterPorts);
            known.keySet().removeIf(other -> !other.equals(id) && Integer.parseInt(other.substring(1)) > founders);
            List<String> own = command.stream()
                    .map(word -> word.replace("{id}", id)
                            .replace("{http}", Integer.toString(http))
                            .replace("{port}", Integer.toString(port))
                            .replace("{peers}", peers(id, known))
                            .replace("{join}", joins ? "true" : "auto")
                            .replace("{advertise}", "127.0.0.1:" + (proxies ? CLOSED_PORT : port))
                            .replace("{data}", data.toString()))
                    .toList();
            nodes.add(new NodeProcess(id, http, port, data, directory.resolve(id + ".log"), own));
        });
    }

    private int lease() {
        FreePort port = FreePort.lease();
        ports.add(port);
        return port.number();
    }

    private String peers(String self, SequencedMap<String, Integer> clusterPorts) {
        return clusterPorts.entrySet().stream()
                .map(each -> each.getKey() + "=127.0.0.1:"
                        + (each.getKey().equals(self) || links.all().isEmpty()
                                ? each.getValue()
                                : links.port(self, each.getKey())))
                .collect(Collectors.joining(","));
    }

    /**
     * Starts a cluster and returns immediately. Use {@link #awaitReady()} to wait for it.
     *
     * @param size number of nodes
     * @param directory the directory for the data and output of the nodes
     * @param command the command line of a node; placeholders such as {@code {id}} are filled in for each node
     * @return the cluster, to be closed
     */
    public static ProcessCluster start(int size, Path directory, List<String> command) {
        return start(size, size, directory, command, true);
    }

    /**
     * Starts a cluster whose nodes connect directly instead of through fault-injecting proxies, for performance
     * measurements. Network faults cannot be injected through {@link #links()}.
     *
     * @param size number of nodes
     * @param directory the directory for the data and output of the nodes
     * @param command the command line of a node; placeholders such as {@code {id}} are filled in for each node
     * @return the cluster, to be closed
     */
    public static ProcessCluster startWithoutProxies(int size, Path directory, List<String> command) {
        return start(size, size, directory, command, false);
    }

    /**
     * Creates a cluster and starts only its first {@code founders} nodes. Each other node joins when the test calls
     * {@link NodeProcess#start} on it. The nodes connect directly, without fault-injecting proxies.
     *
     * @param size the number of nodes, 1 to 9
     * @param founders how many of them bootstrap the cluster
     * @param directory the directory for the data and output of the nodes
     * @param command a command from {@link #javaJar}, or another one that takes {@code -D} options after its first word
     * @return the cluster
     */
    public static ProcessCluster startFounders(int size, int founders, Path directory, List<String> command) {
        if (founders < 1 || founders > size) {
            throw new IllegalArgumentException("invalid number of founders " + founders + ": must be 1 to " + size);
        }
        List<String> joining = new ArrayList<>(command);
        joining.add(1, "-Dmuster.bootstrap.join={join}");
        return start(size, founders, directory, joining, false);
    }

    private static ProcessCluster start(int size, int founders, Path directory, List<String> command, boolean proxies) {
        if (size < 1 || size > 9) {
            throw new IllegalArgumentException("invalid cluster size " + size + ": must be 1 to 9 processes");
        }
        ProcessCluster cluster = new ProcessCluster(size, founders, directory, command, proxies);
        try {
            cluster.nodes.subList(0, founders).forEach(NodeProcess::start);
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /**
     * Builds the command line for a jar that reads its configuration from system properties, as MicroProfile Config
     * does. It uses the {@code java} executable of this JVM.
     *
     * @param jar an executable jar
     * @param options more options for {@code java}, before {@code -jar}
     * @return the command line, with placeholders such as {@code {id}} that the cluster fills in for each node
     */
    public static List<String> javaJar(Path jar, String... options) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-Dserver.port={http}", "-Dmuster.node.id={id}"));
        command.addAll(List.of("-Dmuster.node.port={port}", "-Dmuster.peers={peers}", "-Dmuster.data.dir={data}"));
        command.add("-Dmuster.node.advertise={advertise}");
        command.addAll(List.of(options));
        command.addAll(List.of("-jar", jar.toAbsolutePath().toString()));
        return command;
    }

    /**
     * Returns all nodes.
     *
     * @return the nodes, ordered by id
     */
    public List<NodeProcess> nodes() {
        return List.copyOf(nodes);
    }

    /**
     * Returns the node with an id.
     *
     * @param id its id
     * @return the node
     */
    public NodeProcess node(String id) {
        return nodes.stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no node " + id));
    }

    /**
     * Returns all nodes except one.
     *
     * @param node the node to exclude
     * @return the others
     */
    public List<NodeProcess> others(NodeProcess node) {
        return nodes.stream().filter(other -> other != node).toList();
    }

    /**
     * Returns the proxied links between the nodes.
     *
     * @return all links, named by node ids
     */
    public Links links() {
        return links;
    }

    /** Waits until all running nodes are ready. */
    public void awaitReady() {
        for (NodeProcess node : nodes) {
            if (node.alive()) {
                awaitReady(node);
            }
        }
    }

    /**
     * Waits until one node is ready.
     *
     * @param node a running node
     */
    public void awaitReady(NodeProcess node) {
        Await.until("node " + node.id() + " is ready", START_TIMEOUT, () -> {
            if (!node.alive()) {
                throw new AssertionError("node " + node.id() + " exited with code " + node.exitCode());
            }
            return node.ready();
        });
    }

    /**
     * Waits until all running nodes agree on a leader.
     *
     * @return the leader
     */
    public NodeProcess leader() {
        return leader(
                nodes.stream().filter(node -> node.alive() && !node.paused()).toList());
    }

    /**
     * Waits until the given nodes agree on a leader among them.
     *
     * @param among the nodes to query
     * @return the leader
     */
    public NodeProcess leader(Collection<NodeProcess> among) {
        List<NodeProcess> found = new ArrayList<>();
        Await.until("the nodes " + among + " agree on a leader among them", LEADER_TIMEOUT, () -> {
            TreeSet<String> named = among.stream()
                    .map(node -> node.status().field("leaderId"))
                    .collect(Collectors.toCollection(TreeSet::new));
            among.stream()
                    .filter(node -> named.size() == 1 && named.first().equals(node.id()))
                    .forEach(found::add);
            return !found.isEmpty();
        });
        return found.getFirst();
    }

    /**
     * Waits until all nodes have applied the same index, then asserts that their state digests are equal. These are the
     * digests of {@code /muster/status}, which cover all results, but a field of over 20,000 values only by its size.
     *
     * @throws AssertionError if the nodes do not catch up with each other, or the replicas differ
     */
    public void awaitEqualDigests() {
        Await.until("all nodes have applied the same index", LEADER_TIMEOUT, () -> {
            List<Answer> all = nodes.stream().map(NodeProcess::status).toList();
            long applied = all.stream()
                    .map(status -> status.field("appliedIndex"))
                    .distinct()
                    .count();
            long digests = all.stream()
                    .map(status -> status.field("digest"))
                    // A node reports zeros in place of a digest that is slow to compute.
                    .filter(digest -> !digest.equals("0".repeat(16)))
                    .distinct()
                    .count();
            if (applied == 1 && digests > 1) {
                throw new AssertionError("replicas differ at the same index: " + all);
            }
            if (all.stream()
                    .anyMatch(status -> status.ok() && status.field("digest").isEmpty())) {
                throw new AssertionError("cannot compare states: a status has no 'digest' field: " + all);
            }
            return applied == 1 && all.stream().allMatch(Answer::ok);
        });
    }

    /**
     * Wraps a failure in an error that includes the last output of every node.
     *
     * @param cause the failure
     * @return the error to throw
     */
    public AssertionError failure(Throwable cause) {
        StringBuilder text = new StringBuilder(Objects.toString(cause.getMessage(), cause.toString()));
        for (NodeProcess node : nodes) {
            text.append("\n--- ")
                    .append(node)
                    .append(", the end of ")
                    .append(node.output())
                    .append(":\n");
            List<String> lines = node.tail().lines().toList();
            lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())
                    .forEach(line -> text.append(line).append('\n'));
        }
        links.all().forEach(link -> text.append("link ").append(link).append('\n'));
        return new AssertionError(text.toString(), cause);
    }

    /** Kills all nodes and closes all proxies. Data and output are kept. */
    @Override
    public void close() {
        nodes.forEach(NodeProcess::kill);
        links.close();
        ports.forEach(FreePort::close);
    }
}
