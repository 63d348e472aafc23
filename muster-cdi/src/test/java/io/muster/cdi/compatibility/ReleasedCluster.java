package io.muster.cdi.compatibility;

import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.internal.NodeInternals;
import io.muster.node.storage.GroupIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.testing.process.Await;
import io.muster.testing.proxy.FreePort;
import io.muster.testing.scale.Timeouts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** The nodes {@code n1}, {@code n2} and so on in this JVM, with all services, placement and the MVStore. */
final class ReleasedCluster implements AutoCloseable {
    static final Duration TIMEOUT = Timeouts.seconds(60);

    /** One more than the replicas of a shard, so that each node lacks a shard. */
    static final int NODES = 4;

    private final Path root;
    private final StringJoiner peers = new StringJoiner(",");
    private final List<FreePort> ports;
    private final List<Services> nodes = new ArrayList<>();

    ReleasedCluster(Path root, int size, Map<String, String> properties) {
        this.root = root;
        ports = Stream.generate(FreePort::lease).limit(size).toList();
        for (int i = 0; i < size; i++) {
            peers.add("n" + (i + 1) + "=127.0.0.1:" + ports.get(i).number());
        }
        try {
            for (int i = 0; i < size; i++) {
                nodes.add(start(i, properties));
            }
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private Services start(int index, Map<String, String> properties) {
        String id = "n" + (index + 1);
        MusterNode.Builder node = configured()
                .nodeId(id)
                .port(ports.get(index).number())
                .peers(peers.toString())
                .dataDirectory(root.resolve(id));
        properties.forEach(node::property);
        return Services.start(node, Service.values());
    }

    /** Restarts the node at an index of {@link #nodes} with other properties, and returns it. */
    Services restart(int index, Map<String, String> properties) {
        nodes.get(index).close();
        nodes.set(index, start(index, properties));
        return nodes.get(index);
    }

    private static MusterNode.Builder configured() {
        return MusterNode.builder()
                .preset(Preset.TESTING)
                // The tests move the clocks on purpose, and need not wait.
                .property("muster.clock.step-wait", "1ms")
                .host("127.0.0.1")
                .electionTimeout(Duration.ofSeconds(1))
                .heartbeatInterval(Duration.ofMillis(100))
                .property("muster.write.timeout", "30s")
                .property("muster.read.timeout", "30s")
                .property("muster.log.segment-size", "1MiB")
                .property("muster.limits.command-size", "64KiB")
                .property("muster.compaction.retain-entries", "0")
                // The test must see the recorded holders before their lease expires.
                .property("muster.lease.ttl", "10m")
                .property("muster.shards", "4")
                .property("muster.placement.enabled", "true")
                .property("muster.workflow.store", "mvstore");
    }

    List<Services> nodes() {
        return nodes;
    }

    Services first() {
        return nodes.getFirst();
    }

    /** Returns the nodes that hold each shard, as text. */
    String placement() {
        return first().sharding().placement().shards().stream()
                .map(shard -> shard.name() + shard.replicas().stream().sorted().toList())
                .toList()
                .toString();
    }

    void awaitLeaders() {
        MusterNode node = first().node();
        Await.until(
                "all groups have leaders",
                TIMEOUT,
                () -> node.groups().stream()
                        .allMatch(group ->
                                nodes.stream().anyMatch(each -> each.node().isLeader(group))));
    }

    /** Waits until all nodes have the catalog, which has adopted the cluster. */
    void awaitCatalog() {
        Await.until(
                "the catalog decides",
                TIMEOUT,
                () -> nodes.stream()
                        .allMatch(each -> GroupIds.CATALOG_NAME.equals(
                                NodeInternals.of(each.node()).clusterGroup())));
    }

    @Override
    public void close() {
        // The first node holds the locks of the schedules, and needs a quorum to release them.
        nodes.stream().limit(1).forEach(Services::close);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            nodes.forEach(node -> threads.execute(node::close));
        }
        ports.forEach(FreePort::close);
    }
}
