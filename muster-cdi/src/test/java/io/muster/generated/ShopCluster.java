package io.muster.generated;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.WriteOptions;
import io.muster.generated.ShopEdition.Edit;
import io.muster.testing.SimNodes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Simulated nodes that run builds of the shop, and the receipts that they have given, which show the state. */
final class ShopCluster implements AutoCloseable {
    private static final String GROUP = MusterNode.DEFAULT_GROUP;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration STEP = Duration.ofMillis(50);
    private static final Pattern STOPPED = Pattern.compile("MUSTER-0611|may have changed");

    private final SimNodes sim;
    private final Map<String, ShopBuild.Replica> replicas = new TreeMap<>();
    private ShopBuild starting;
    private String sales = "[]";
    private String stock = "[] []";

    ShopCluster(long seed, int nodes, ShopBuild first) {
        starting = first;
        sim = SimNodes.builder(seed)
                .nodes(nodes)
                .property("muster.limits.command-size", "64KiB")
                .property("muster.log.segment-size", "1MiB")
                .groups(id -> {
                    replicas.put(id, starting.newReplica());
                    return Map.of(GROUP, replicas.get(id).machine());
                })
                .start();
    }

    List<String> nodes() {
        return sim.ids();
    }

    /** Stops a node in order if it runs, and starts a build on it. */
    void start(String node, ShopBuild build) {
        starting = build;
        sim.restart(node);
    }

    /** Stops all nodes, starts a build on them, and returns the result of {@link #await}. */
    String startAll(ShopBuild build) {
        nodes().forEach(sim::stop);
        nodes().forEach(node -> start(node, build));
        return await();
    }

    /** Returns why a node has stopped the deployment, or null when all nodes are ready. */
    String await() {
        List<String> reasons = List.of();
        for (long left = TIMEOUT.dividedBy(STEP); left > 0; left--) {
            sim.runFor(STEP);
            reasons = nodes().stream()
                    .map(node -> sim.node(node).glance(GROUP))
                    .filter(status -> !status.ready())
                    .map(ClusterStatus::reason)
                    .toList();
            if (reasons.isEmpty() || STOPPED.matcher(reasons.toString()).find()) {
                return reasons.isEmpty() ? null : reasons.toString();
            }
        }
        return fail("neither ready nor stopped: " + reasons);
    }

    /** Sells through a node, and returns the rate on the receipt, which must continue the previous one. */
    int sell(String node, Edit way) {
        String receipt = write(node, "sell" + way);
        assertEquals(sales, receipt.replaceFirst("(, )?\\d]$", "]"), "the earlier sales on a receipt");
        sales = receipt;
        return receipt.charAt(receipt.length() - 2) - '0';
    }

    void stock(String name) {
        stock = write("n1", "add", name);
    }

    private String write(String node, String name, Object... arguments) {
        byte[] command = replicas.get(node).build().command(name, arguments);
        byte[] result = sim.await(sim.node(node).group(GROUP).submit(command, WriteOptions.of(TIMEOUT)))
                .bytes();
        return new String(result, StandardCharsets.ISO_8859_1).replaceFirst("(?s).*receipt ", "");
    }

    /** Checks that the nodes of the active release confirm the last receipts, and returns their number. */
    int audit() {
        long committed = nodes().stream()
                .mapToLong(node -> sim.node(node).glance(GROUP).commitIndex())
                .max()
                .orElseThrow();
        sim.runUntil(
                "the last write",
                TIMEOUT,
                () -> nodes().stream()
                        .allMatch(node -> sim.node(node).glance(GROUP).appliedIndex() >= committed));
        List<String> active =
                nodes().stream().filter(node -> !isOnStandby(node)).toList();
        assertFalse(active.isEmpty(), "no node applies writes");
        for (String node : active) {
            assertEquals(sales, replicas.get(node).beans().get("Till").toString(), "the sales on " + node);
            assertEquals(stock, replicas.get(node).beans().get("Stock").toString(), "the stock on " + node);
        }
        return active.size();
    }

    private boolean isOnStandby(String node) {
        return sim.node(node).administration().release(GROUP).stream()
                .flatMap(release -> release.nodes().stream())
                .anyMatch(each -> each.id().equals(node) && each.standby());
    }

    void snapshot() {
        nodes().forEach(node -> sim.node(node).administration().snapshot(GROUP, TIMEOUT));
    }

    void backup(Path file) throws IOException {
        try (OutputStream out = Files.newOutputStream(file)) {
            sim.node("n1").administration().backup(out, TIMEOUT);
        }
    }

    /** Erases all nodes, which then restore a backup at their next start. */
    void restore(Path backup) {
        sim.restore(backup);
    }

    void crash() {
        nodes().forEach(sim::crash);
    }

    @Override
    public void close() {
        sim.close();
    }
}
