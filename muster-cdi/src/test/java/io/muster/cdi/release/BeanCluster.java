package io.muster.cdi.release;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.cdi.Cluster;
import io.muster.cdi.Container;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Real nodes in containers of their own, each of which can be restarted with other bean classes. */
final class BeanCluster implements AutoCloseable {

    static final Duration TIMEOUT = Timeouts.seconds(60);
    static final String GROUP = MusterNode.DEFAULT_GROUP;

    final Map<String, String> properties = new HashMap<>(Map.of("muster.release", "auto"));
    private final Path directory;
    private final List<FreePort> ports;
    private final Map<Integer, Container> nodes = new TreeMap<>();

    BeanCluster(Path directory, int size) {
        this.directory = directory;
        this.ports = IntStream.range(0, size).mapToObj(node -> FreePort.lease()).toList();
    }

    /** Makes starts and copies of the data fast, for tests without large commands. */
    void useSmallSegments() {
        properties.putAll(Map.of("muster.log.segment-size", "4MiB", "muster.limits.command-size", "256KiB"));
    }

    /** Stops node 1, 2 or 3 if it runs, and starts it with the classes. */
    void start(int node, Class<?>... classes) {
        stop(node);
        Map<String, String> all = new HashMap<>(properties);
        all.put("muster.node.id", "n" + node);
        all.put("muster.node.port", "" + ports.get(node - 1).number());
        all.put("muster.data.dir", directory.resolve("n" + node).toString());
        all.put("muster.write.timeout", "20s");
        all.put("muster.read.timeout", "20s");
        all.put(
                "muster.peers",
                IntStream.range(0, ports.size())
                        .mapToObj(at ->
                                "n" + (at + 1) + "=127.0.0.1:" + ports.get(at).number())
                        .collect(Collectors.joining(",")));
        nodes.put(node, Container.with(all, classes));
    }

    /** Starts a client of the first node, under a number that no member has. */
    void startClient(int node, Class<?>... classes) {
        nodes.put(
                node,
                Container.with(
                        Map.of(
                                "muster.role",
                                "client",
                                "muster.write.timeout",
                                "20s",
                                "muster.read.timeout",
                                "20s",
                                "muster.peers",
                                "n1=127.0.0.1:" + ports.getFirst().number()),
                        classes));
        awaitReady(node);
    }

    void stop(int node) {
        Container running = nodes.remove(node);
        if (running != null) {
            running.close();
        }
    }

    /** Stops all nodes, starts them with the classes, and waits until they are ready. */
    void startAll(Class<?>... classes) {
        IntStream.rangeClosed(1, ports.size()).forEach(this::stop);
        IntStream.rangeClosed(1, ports.size()).forEach(node -> start(node, classes));
        nodes.keySet().forEach(this::awaitReady);
    }

    void deploy(int node, Class<?>... classes) {
        start(node, classes);
        awaitReady(node);
    }

    void awaitReady(int node) {
        await(node, () -> status(node).ready());
    }

    /** Waits until a node is unready for a reason that contains the text, and returns that reason. */
    String awaitReason(int node, String text) {
        await(node, () -> String.valueOf(status(node).reason()).contains(text));
        return status(node).reason();
    }

    void await(int node, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(deadline - System.nanoTime() > 0, () -> status(node).toString());
            LockSupport.parkNanos(5_000_000);
        }
    }

    <T> T on(int node, Class<T> bean) {
        return nodes.get(node).get(bean);
    }

    ClusterStatus status(int node) {
        return on(node, Cluster.class).status(GROUP);
    }

    Administration administration(int node) {
        return on(node, Cluster.class).administration();
    }

    Administration.ReleaseStatus release(int node) {
        return administration(node).release(GROUP).orElseThrow();
    }

    @Override
    public void close() {
        List.copyOf(nodes.keySet()).forEach(this::stop);
        ports.forEach(FreePort::close);
    }
}
