package io.muster.service.mixed;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.config.ClientIds;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.spi.CommandHandler;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Simulated members and two clients that run all services and the code of the workloads. */
final class MixedCluster implements AutoCloseable {
    /**
     * The size of a cluster.
     *
     * @param nodes the number of nodes after all joins
     * @param founders the number of nodes at the start
     * @param placed whether each shard lives on three nodes only
     */
    record Shape(int nodes, int founders, boolean placed) {
        /** Ten consecutive seeds cover 3 to 7 nodes with and without placement. */
        static Shape of(long seed) {
            int nodes = 3 + Math.floorMod(seed + 4, 5);
            int joiners = Math.min(nodes - 3, Math.floorMod(seed + 2, 3));
            return new Shape(nodes, nodes - joiners, seed % 2 == 0);
        }
    }

    private static final int CLIENTS = 2;

    private final Shape shape;
    private final Map<String, Services> services = new TreeMap<>();
    private final Map<String, Map<String, CommandHandler>> handlers = new TreeMap<>();
    private final Set<String> drained = new TreeSet<>();
    private final SimNodes sim;
    private @Nullable Path backupFile;
    private final Map<String, String> ofCopy = new TreeMap<>();

    MixedCluster(long seed, Shape shape, List<Workload> workloads) {
        this.shape = shape;
        Map<String, String> keys = new TreeMap<>(Map.of(
                "muster.election-timeout", "1s",
                "muster.heartbeat-interval", "250ms",
                "muster.shards", "2",
                "muster.placement.enabled", String.valueOf(shape.placed()),
                "muster.placement.grace", "3s",
                "muster.clock.max-skew", "3s",
                // Nodes that return or join must need snapshots.
                "muster.snapshot.entries", "40",
                "muster.compaction.retain-entries", "5",
                "muster.limits.command-size", "64KiB",
                "muster.log.segment-size", "512KiB"));
        keys.putAll(QueueWorkload.CONFIGURATION);
        workloads.forEach(workload -> keys.putAll(workload.configuration()));
        MusterConfig config = MusterConfig.read(keys::get, keys.keySet()).orThrow();
        SimNodes.Builder builder = SimNodes.builder(seed)
                .nodes(shape.nodes() + CLIENTS)
                .founders(shape.founders())
                .properties(id -> keysOf(id, workloads))
                .groups(id -> prepare(id, config, workloads))
                .onStart(node -> {
                    on(node.id()).attach(node);
                    workloads.forEach(workload -> workload.install(on(node.id())));
                })
                .beforeStop(node -> on(node.id()).close());
        keys.forEach(builder::property);
        sim = builder.start();
        clients().forEach(sim::restart);
    }

    private Map<String, String> keysOf(String id, List<Workload> workloads) {
        Map<String, String> keys = new TreeMap<>(ofCopy);
        if (isClient(id)) {
            keys.put("muster.role", "client");
            return keys;
        }
        if (drained.contains(id)) {
            keys.put("muster.placement.drain", "true");
        }
        workloads.forEach(workload -> keys.putAll(workload.configuration(id)));
        return keys;
    }

    private boolean isClient(String id) {
        return Integer.parseInt(id.substring(1)) > shape.nodes();
    }

    /** Returns the machines of the members, including those that have not joined yet. */
    List<String> members() {
        return sim.ids().stream().filter(id -> !isClient(id)).toList();
    }

    /** Returns the machines of the clients. Each start on one of them is a new client. */
    List<String> clients() {
        return sim.ids().stream().filter(this::isClient).toList();
    }

    private Map<String, CommandHandler> prepare(String id, MusterConfig config, List<Workload> workloads) {
        services.put(id, Services.prepare(config, List.of(Service.values())));
        handlers.put(id, on(id).handlers());
        Map<String, CommandHandler> groups = new LinkedHashMap<>();
        groups.put(MusterNode.DEFAULT_GROUP, CommandHandler.NONE);
        groups.putAll(handlers.get(id));
        workloads.forEach(workload -> workload.declare(id, groups));
        workloads.forEach(workload -> workload.declare(id, on(id)));
        return groups;
    }

    Shape shape() {
        return shape;
    }

    SimNodes sim() {
        return sim;
    }

    /** Returns the services of a node's latest start. */
    Services on(String node) {
        return services.get(ClientIds.nameOf(node));
    }

    /** Returns the handlers of the services on a node, by group. */
    Map<String, CommandHandler> handlers(String node) {
        return handlers.get(node);
    }

    /** Takes the shards from a node for good, if other nodes can hold them. Otherwise it takes only their leaders. */
    void drain(String node) {
        if (shape.placed() && shape.nodes() > 3) {
            drained.add(node);
            on(node).sharding().setDraining(node, true);
        } else {
            on(node).sharding().setWeight(0);
        }
    }

    /** Gives later starts another cluster name, which makes a restored cluster a copy. */
    void rename() {
        ofCopy.put("muster.cluster.name", "copy");
    }

    /** Returns the running members. */
    List<String> running() {
        return members().stream().filter(sim::isRunning).toList();
    }

    /** Returns whether all running nodes are ready in all groups. */
    boolean ready() {
        return running().stream()
                .map(sim::node)
                .allMatch(node -> node.groups().stream()
                        .allMatch(group -> node.glance(group).ready()));
    }

    /** Returns a temporary file that lasts as long as the cluster. */
    Path backupFile() throws IOException {
        if (backupFile == null) {
            backupFile = Files.createTempFile("mixed-", ".backup");
        }
        return backupFile;
    }

    @Override
    public void close() {
        sim.close();
        try {
            if (backupFile != null) {
                Files.delete(backupFile);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
