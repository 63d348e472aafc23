package io.muster.service.sharding.internal;

import static io.muster.service.sharding.internal.PlacedCluster.SECOND;
import static io.muster.service.sharding.internal.PlacedCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Administration;
import io.muster.DataDirectory;
import io.muster.MusterException;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.service.Service;
import io.muster.service.Services;
import io.muster.service.entity.ClusterEntities;
import io.muster.service.entity.DeadLetterException;
import io.muster.service.entity.Entities;
import io.muster.service.entity.StoredMessage;
import io.muster.service.sharding.NodeShards;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardReplicas;
import io.muster.testing.SimNodes;
import io.muster.testing.scale.SeedRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PlacementTest {
    private static final String SHARD = "muster-shard-0";
    private static final Duration LIMIT = SECOND.multipliedBy(20);

    private static NodeShards node(PlacementStatus status, String id) {
        return status.nodes().stream()
                .filter(node -> node.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static void assertSpread(PlacementStatus status) {
        for (ShardReplicas shard : status.shards()) {
            assertEquals(3, shard.replicas().size(), shard::toString);
            assertEquals(
                    3,
                    shard.replicas().stream()
                            .map(id -> node(status, id).zone())
                            .distinct()
                            .count(),
                    shard::toString);
        }
    }

    private static void assertRefused(String code, org.junit.jupiter.api.function.Executable call) {
        String message = assertThrows(MusterException.class, call).getMessage();
        assertTrue(message.contains(code), message);
    }

    @Test
    void aJoinAndADrainMoveShardsAndFailNoCall() {
        try (PlacedCluster cluster = new PlacedCluster(1, 4, 3, "muster.shards", "2")) {
            cluster.startLoad(6);
            cluster.sim.restart("n4");
            PlacementStatus grown = cluster.settle();
            assertSpread(grown);
            assertEquals(
                    List.of(1, 2, 2, 1),
                    grown.nodes().stream().map(NodeShards::held).toList());

            Administration admin = cluster.sim.node("n2").administration();
            assertRefused("MUSTER-0934", () -> admin.remove("n1", LIMIT));
            cluster.on("n3").sharding().setDraining("n1", true);
            assertEquals(0, node(cluster.settle(), "n1").held());
            assertEquals(0, cluster.metric("n1", "muster_shard_bytes"));
            assertEquals(2, cluster.metric("n1", "muster_replicas_dropped_total"));
            cluster.checkLoad();
            assertEquals(List.of(), cluster.failures);
            admin.remove("n1", LIMIT);
        }
    }

    @Test
    void aNodeWithoutAReplicaServesEntities() {
        try (PlacedCluster cluster = new PlacedCluster(2, 4, 4, "muster.shards", "1")) {
            String remote = outsider(cluster.settle());
            assertEquals("REMOTE", cluster.sim.node(remote).glance(SHARD).role());
            PlacedCluster.Ledger ledger = cluster.ledgers(remote).get("a");
            assertEquals(1, ledger.add("x"));
            assertEquals(1, (int) cluster.ledgers("n2").ref("b").key("k").call(b -> b.add("y")));
            assertEquals(1, (int) cluster.ledgers(remote).ref("b").key("k").call(b -> b.add("y")));
            assertEquals(600, ledger.upTo(600).count());
            // Together these exceed what one response can carry.
            for (int i = 0; i < 6; i++) {
                cluster.ledgers(remote).ref("c").after(Duration.ofDays(1)).tell(c -> c.add("z".repeat(200_000)));
            }
            ClusterEntities entities = cluster.on(remote).entities();
            List<StoredMessage> delayed = entities.messages(StoredMessage.State.DELAYED, "", 100);
            assertEquals(
                    cluster.on(cluster.status().shards().getFirst().leader().orElseThrow())
                            .entities()
                            .messages(StoredMessage.State.DELAYED, "", 100),
                    delayed);
            assertEquals(6, delayed.size());
            assertTrue(entities.drop(delayed.getFirst().messageId()));

            assertThrows(
                    DeadLetterException.class,
                    () -> cluster.ledgers(remote)
                            .ref("d")
                            .timeout(TIMEOUT)
                            .client()
                            .fail("x"));
            assertEquals(1, cluster.ledgers(remote).deadLetters("d").size());

            String to = cluster.status().shards().getFirst().replicas().getLast();
            cluster.sim.node(remote).administration().transfer(SHARD, to, LIMIT);
            assertTrue(cluster.sim.node(to).isLeader(SHARD));
            assertRefused(
                    "placed on other nodes",
                    () -> cluster.sim.node(remote).administration().snapshot(SHARD, LIMIT));
            assertRefused(
                    "MUSTER-0930",
                    () -> cluster.sim.node(remote).administration().place("default", Set.of("n1"), LIMIT));
            assertRefused(
                    "MUSTER-0930",
                    () -> cluster.sim.node(remote).administration().place(SHARD, Set.of("n9"), LIMIT));
        }
    }

    private static String outsider(PlacementStatus status) {
        return status.nodes().stream()
                .filter(node -> node.held() == 0)
                .findFirst()
                .orElseThrow()
                .id();
    }

    /**
     * A replica that is cut off still counts the dropped one as a voter, and lacks committed entries. With that vote it
     * would lead. The dropped one is asked while empty, after a restart, and with the start of the log refilled.
     */
    @Test
    @Tag("deep")
    void aDroppedReplicaDoesNotElectAStaleOne() {
        for (boolean refilled : List.of(false, true)) {
            try (PlacedCluster cluster = new PlacedCluster(3, 4, 4, "muster.shards", "1")) {
                SimNodes sim = cluster.sim;
                PlacementStatus status = cluster.settle();
                String kept = status.shards().getFirst().leader().orElseThrow();
                List<String> followers =
                        new ArrayList<>(status.shards().getFirst().replicas());
                followers.remove(kept);
                String stale = followers.getFirst();
                String dropped = followers.getLast();
                String added = outsider(status);
                cluster.ledgers(kept).get("a").add("x".repeat(100_000));
                sim.runFor(SECOND);
                sim.partition(stale);
                sim.runFor(SECOND.multipliedBy(3));
                cluster.ledgers(kept).get("b").add("committed");
                cluster.on(kept).sharding().setDraining(dropped, true);
                sim.runUntil("the drop", LIMIT, () -> cluster.metric(dropped, "muster_replicas_dropped_total") == 1);
                if (refilled) {
                    cluster.on(kept).sharding().setDraining(dropped, false);
                    cluster.on(kept).sharding().setDraining(added, true);
                    Duration end = sim.now().plus(LIMIT);
                    while (sim.node(dropped).glance(SHARD).lastIndex() == 0) {
                        assertTrue(sim.now().compareTo(end) < 0);
                        sim.runFor(Duration.ofNanos(50_000));
                    }
                }
                sim.crash(kept);
                sim.crash(added);
                sim.heal();
                long term = sim.node(stale).glance(SHARD).term();
                for (int start = 0; start < 2; start++) {
                    sim.runFor(SECOND.multipliedBy(5));
                    assertTrue(sim.node(dropped).glance(SHARD).lastIndex()
                            < sim.node(stale).glance(SHARD).lastIndex());
                    assertEquals(term, sim.node(stale).glance(SHARD).term());
                    sim.restart(dropped);
                }
                sim.restart(kept);
                sim.restart(added);
                cluster.settle();
                assertEquals(
                        List.of("committed"), cluster.ledgers(dropped).get("b").items());
            }
        }
    }

    @Test
    @Tag("deep")
    void switchingOnWaitsForTheLastMemberAndCanBeUndone() {
        try (PlacedCluster cluster =
                new PlacedCluster(4, 5, 5, "muster.shards", "5", "muster.placement.enabled", "false")) {
            cluster.startLoad(10);
            assertFalse(cluster.status().enabled());
            assertRefused("MUSTER-0930", () -> cluster.on("n1").sharding().setDraining("n2", true));
            for (String id : cluster.sim.ids()) {
                assertTrue(cluster.status().shards().stream()
                        .allMatch(shard -> shard.replicas().size() == 5));
                if (id.equals("n5")) {
                    assertTrue(cluster.status()
                            .problem()
                            .orElseThrow()
                            .startsWith("MUSTER-0931 no shard moves while the members [n5]"));
                    assertRefused(
                            "MUSTER-0931",
                            () -> cluster.sim
                                    .node("n1")
                                    .administration()
                                    .place(SHARD, Set.of("n1", "n2", "n3"), LIMIT));
                }
                cluster.keys.put(id, Map.of("muster.placement.enabled", "true"));
                cluster.sim.restart(id);
                cluster.sim.runFor(SECOND.multipliedBy(12));
            }
            assertSpread(cluster.settle());
            cluster.checkLoad();

            for (String id : cluster.sim.ids()) {
                cluster.keys.put(id, Map.of("muster.placement.enabled", "true", "muster.placement.replicas", "5"));
                cluster.sim.restart(id);
            }
            cluster.await(
                    "five replicas",
                    status -> status.settled() && node(status, "n1").held() == 5);
            cluster.settle();
            cluster.keys.clear();
            cluster.sim.ids().forEach(cluster.sim::restart);
            cluster.checkLoad();
        }
    }

    @Test
    @Tag("deep")
    void aDeadNodeIsReplacedAfterTheGraceAndReturnsStaleOrEmpty() {
        for (int round = 0; round < 4; round++) {
            try (PlacedCluster cluster = new PlacedCluster(
                    5 + round,
                    5,
                    4,
                    "muster.shards",
                    "4",
                    "muster.placement.grace",
                    "15s",
                    "muster.autopilot.min-voters",
                    "5",
                    "muster.snapshot.entries",
                    "100")) {
                SimNodes sim = cluster.sim;
                sim.restart("n5");
                cluster.startLoad(12);
                String victim = round < 2 ? "n4" : "n5";
                int held = node(cluster.settle(), victim).held();
                sim.crash(victim);
                sim.runFor(SECOND.multipliedBy(10));
                assertEquals(
                        new NodeShards(
                                victim, node(cluster.status(), victim).zone(), NodeShards.State.UNAVAILABLE, held, 0),
                        node(cluster.status(), victim));
                assertEquals(0, node(cluster.settle(), victim).held());
                if (round % 2 == 1) {
                    sim.wipe(victim);
                }
                sim.restart(victim);
                cluster.await("the return", status -> node(status, victim).held() > 0);
                assertSpread(cluster.settle());

                // Within the grace, it keeps its shards and gets their data again.
                sim.crash(victim);
                sim.wipe(victim);
                sim.restart(victim);
                sim.runFor(SECOND.multipliedBy(10));
                assertSpread(cluster.settle());
                sim.restart(victim);
                cluster.settle();
                cluster.checkLoad();
            }
        }
    }

    @Test
    @Tag("deep")
    void whatCannotBePlacedIsReported() {
        try (PlacedCluster cluster = new PlacedCluster(9, 5, 3, "muster.shards", "1", "muster.placement.grace", "5s")) {
            cluster.ledgers("n1").get("a").add("x");
            cluster.on("n1").sharding().setDraining("n3", true);
            assertTrue(cluster.status().problem().orElseThrow().startsWith("MUSTER-0936"));
            cluster.sim.restart("n4");
            cluster.sim.restart("n5");
            List<String> replicas = cluster.settle().shards().getFirst().replicas();
            assertFalse(replicas.contains("n3"));

            replicas.subList(0, 2).forEach(cluster.sim::crash);
            cluster.await("the report", status -> status.problem().orElse("").startsWith("MUSTER-0937"));
            assertRefused("MUSTER-0935", () -> cluster.ledgers("n3").deadLetters("a"));
            replicas.subList(0, 2).forEach(cluster.sim::restart);
            cluster.settle();
            assertEquals(List.of("x"), cluster.ledgers("n3").get("a").items());
        }
    }

    @Test
    @Tag("deep")
    void aBackupHasTheShardsOfOtherNodes(@TempDir Path directory) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (PlacedCluster cluster = new PlacedCluster(10, 6, 6, "muster.shards", "4")) {
            cluster.startLoad(12);
            assertEquals(2, node(cluster.settle(), "n1").held());
            cluster.checkLoad();
            for (int i = 0; i < 12; i++) {
                cluster.ledgers("n1").get("large" + i).add("x".repeat(200_000));
            }
            assertEquals(5, cluster.on("n1").backup(out, LIMIT).groups().size());
            List<String> stored = cluster.stored(cluster.ledgers("n1"));

            DataDirectory.at(directory).restore(new ByteArrayInputStream(out.toByteArray()));
            MusterNode.Builder alone = MusterNode.builder()
                    .preset(Preset.TESTING)
                    .nodeId("n1")
                    .port(0)
                    .dataDirectory(directory)
                    .property("muster.shards", "4")
                    // This node runs in real time, and its first call waits until the shard has started.
                    .property("muster.write.timeout", "30s")
                    .property("muster.placement.enabled", "true");
            try (Services restored = Services.start(alone, Service.ENTITIES)) {
                Entities<PlacedCluster.Ledger> ledgers = PlacedCluster.register(restored);
                assertEquals(stored, cluster.stored(ledgers));
                assertEquals(200_000, ledgers.get("large11").items().getFirst().length());
            }
        }
    }

    @Test
    @Tag("deep")
    void nineNodesHoldAThirdEachThroughJoinsDrainsAndCrashes() {
        for (long seed : SeedRange.of(1, 2).toArray()) {
            try (PlacedCluster cluster = new PlacedCluster(
                    seed,
                    9,
                    5,
                    "muster.shards",
                    "36",
                    "muster.placement.grace",
                    "10s",
                    "muster.snapshot.entries",
                    "100")) {
                SimNodes sim = cluster.sim;
                SplittableRandom random = new SplittableRandom(seed);
                cluster.startLoad(720);
                for (String joiner : List.of("n6", "n7", "n8", "n9")) {
                    sim.restart(joiner);
                    strike(cluster, random);
                }
                cluster.settle();
                String drained = sim.ids().get(random.nextInt(9));
                cluster.keys.put(drained, Map.of("muster.placement.drain", "true"));
                sim.restart(drained);
                strike(cluster, random);
                assertEquals(0, node(cluster.settle(), drained).held());
                cluster.keys.clear();
                sim.restart(drained);
                strike(cluster, random);

                String dead = sim.ids().get(random.nextInt(9));
                sim.crash(dead);
                cluster.await("the replacement", status -> node(status, dead).held() == 0);
                sim.restart(dead);
                sim.runFor(SECOND.multipliedBy(11));
                strike(cluster, random);
                cluster.settle();
                cluster.checkLoad();
                assertThirds(cluster, seed);
            }
        }
    }

    /** Crashes one node or all, or cuts one off, preferably while a shard is moving. */
    private static void strike(PlacedCluster cluster, SplittableRandom random) {
        SimNodes sim = cluster.sim;
        sim.runFor(Duration.ofMillis(random.nextLong(500, 4000)));
        List<String> running = cluster.running();
        String victim = running.get(random.nextInt(running.size()));
        switch (random.nextInt(5)) {
            case 0 -> sim.partition(victim);
            case 1 -> running.forEach(sim::crash);
            default -> sim.crash(victim);
        }
        sim.runFor(Duration.ofMillis(random.nextLong(100, 3000)));
        sim.heal();
        running.stream().filter(id -> !sim.isRunning(id)).forEach(sim::restart);
    }

    private static void assertThirds(PlacedCluster cluster, long seed) {
        PlacementStatus status = cluster.settle();
        assertSpread(status);
        long total = status.shards().stream().mapToLong(ShardReplicas::bytes).sum();
        List<Long> percent = new ArrayList<>();
        for (NodeShards node : status.nodes()) {
            assertEquals(12, node.held(), status::toString);
            percent.add(100 * cluster.metric(node.id(), "muster_shard_bytes") / total);
        }
        System.out.println("seed " + seed + ": " + cluster.acknowledged.size() + " acknowledged, "
                + cluster.failures.size() + " failed in " + cluster.sim.now().toSeconds()
                + " s; percent of the state on each node: " + percent);
        assertTrue(percent.stream().allMatch(share -> share >= 26 && share <= 40), percent::toString);
    }
}
