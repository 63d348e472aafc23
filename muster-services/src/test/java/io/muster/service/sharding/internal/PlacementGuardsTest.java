package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MembershipException;
import io.muster.MusterNode;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the guards that keep an operator from giving up a replica that a shard needs. */
@Tag("deep")
class PlacementGuardsTest {
    private static final String SHARD = "muster-shard-0";
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private static void assertRemovalRefused(String code, MusterNode from, String id) {
        String message = assertThrows(
                        MembershipException.class, () -> from.administration().remove(id, LIMIT))
                .getMessage();
        assertTrue(message.contains(code), message);
        assertTrue(from.glance(MusterNode.DEFAULT_GROUP).members().stream()
                .anyMatch(member -> member.id().equals(id)));
    }

    @Test
    void aReplicaIsNotRemovedWhileItRunsOrWhileItsShardHasNoLeader() {
        try (PlacedCluster cluster = new PlacedCluster(1, 5, 5, "muster.shards", "1")) {
            List<String> replicas = cluster.settle().shards().getFirst().replicas();
            MusterNode survivor = cluster.sim.node(replicas.getLast());
            assertRemovalRefused("MUSTER-0934", survivor, replicas.getFirst());

            replicas.subList(0, 2).forEach(cluster.sim::crash);
            cluster.sim.runFor(Duration.ofSeconds(5));
            assertRemovalRefused("MUSTER-0937", survivor, replicas.getFirst());
        }
    }

    @Test
    void aWipedNodeIsNotReadyWhileItsShardStillCountsOnTheLostReplica() {
        // The long timeout lets the shard's leader go on reporting for a while without a quorum.
        try (PlacedCluster cluster =
                new PlacedCluster(1, 5, 3, "muster.shards", "1", "muster.election-timeout", "4s")) {
            SimNodes sim = cluster.sim;
            List.of("n4", "n5").forEach(sim::restart);
            cluster.settle();
            List.of("n1", "n2").forEach(id -> cluster.on("n1").sharding().setDraining(id, true));
            assertEquals(
                    List.of("n3", "n4", "n5"),
                    cluster.settle().shards().getFirst().replicas());
            sim.node("n1").administration().transfer(MusterNode.DEFAULT_GROUP, "n1", LIMIT);
            sim.node("n3").administration().transfer(SHARD, "n3", LIMIT);

            // Without n4 the shard cannot readmit n5, but the other groups can.
            List.of("n4", "n5").forEach(sim::crash);
            sim.wipe("n5");
            sim.restart("n5");
            MusterNode wiped = sim.node("n5");
            sim.runUntil(
                    "the readmission and a report",
                    LIMIT,
                    () -> wiped.glance(MusterNode.DEFAULT_GROUP).ready()
                            && !wiped.glance(SHARD).members().isEmpty());
            assertEquals(
                    "MUSTER-0103 a lost replica is being restored",
                    wiped.glance(SHARD).reason());

            sim.restart("n4");
            cluster.settle();
            assertTrue(wiped.glance(SHARD).ready() && wiped.group(SHARD).isLocal());
        }
    }

    @Test
    void aWipedNodeIsNotReadyBeforeItHoldsItsReplica() {
        // Whether placement removes the lost replica before the shard readmits it depends on the seed.
        for (int seed = 1; seed <= 10; seed++) {
            try (PlacedCluster cluster = new PlacedCluster(seed, 3, 3, "muster.shards", "1")) {
                SimNodes sim = cluster.sim;
                cluster.settle();
                sim.crash("n1");
                sim.wipe("n1");
                sim.restart("n1");
                MusterNode wiped = sim.node("n1");
                sim.runUntil("readiness", LIMIT, () -> wiped.glance(SHARD).ready());
                assertTrue(wiped.group(SHARD).isLocal(), "seed " + seed);
            }
        }
    }
}
