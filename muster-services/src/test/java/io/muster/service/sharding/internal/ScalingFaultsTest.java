package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MusterNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Temporary members that do not stop in the usual order. */
@Tag("deep")
class ScalingFaultsTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static PlacedCluster grown(int nodes, boolean placed) {
        PlacedCluster cluster = new PlacedCluster(
                1,
                nodes,
                3,
                "muster.members.permanent",
                "n1,n2,n3",
                "muster.shards",
                "1",
                "muster.placement.enabled",
                "" + placed);
        cluster.sim.ids().stream().skip(3).forEach(cluster.sim::restart);
        awaitVoters(cluster);
        return cluster;
    }

    private static void awaitVoters(PlacedCluster cluster) {
        cluster.sim.runUntil(
                "the running nodes as voters",
                LIMIT,
                () -> cluster.running().stream()
                        .map(id -> cluster.sim.node(id).glance(MusterNode.DEFAULT_GROUP))
                        .allMatch(group -> group.ready() && voters(group).equals(cluster.running())));
    }

    private static List<String> voters(ClusterStatus group) {
        return group.members().stream().filter(Member::voter).map(Member::id).toList();
    }

    private static void moveTheShardToTheTemporaryMembers(PlacedCluster cluster) {
        List.of("n1", "n2", "n3").forEach(id -> cluster.on(id).sharding().setDraining(id, true));
        assertEquals(
                List.of("n4", "n5", "n6"), cluster.settle().shards().getFirst().replicas());
        List.of("n1", "n2", "n3").forEach(id -> cluster.on(id).sharding().setDraining(id, false));
    }

    @Test
    void membersThatAShardWaitsForAreNotRemoved() {
        try (PlacedCluster cluster = grown(6, true)) {
            moveTheShardToTheTemporaryMembers(cluster);
            cluster.ledgers("n1").get("a").add("kept");
            List.of("n4", "n5").forEach(cluster.sim::crash);
            cluster.sim.runFor(Duration.ofSeconds(30));
            assertTrue(voters(cluster.sim.node("n1").glance(MusterNode.DEFAULT_GROUP))
                    .contains("n4"));
            cluster.sim.restart("n4");
            awaitVoters(cluster);
            List.of("n4", "n6").forEach(cluster.sim::stop);
            awaitVoters(cluster);
            assertEquals(List.of("kept"), cluster.ledgers("n1").get("a").items());
        }
    }

    @Test
    void removedMembersReturnTogetherWithAndWithoutTheirData() {
        try (PlacedCluster cluster = grown(5, false)) {
            List.of("n4", "n5").forEach(cluster.sim::crash);
            awaitVoters(cluster);
            cluster.sim.wipe("n5");
            List.of("n4", "n5").forEach(cluster.sim::restart);
            awaitVoters(cluster);
        }
    }

    @Test
    void aMemberThatWasCutOffReturnsWithItsFormerReplica() {
        try (PlacedCluster cluster = grown(6, true)) {
            moveTheShardToTheTemporaryMembers(cluster);
            cluster.ledgers("n1").get("a").add("kept");
            cluster.sim.partition("n4");
            cluster.sim.runUntil(
                    "the removal of n4",
                    LIMIT,
                    () -> !voters(cluster.sim.node("n1").glance(MusterNode.DEFAULT_GROUP))
                            .contains("n4"));
            // The shard now has a majority only with the removed member.
            cluster.sim.crash("n5");
            cluster.sim.runFor(Duration.ofSeconds(10));
            cluster.sim.heal();
            awaitVoters(cluster);
            cluster.settle();
            assertEquals(List.of("kept"), cluster.ledgers("n1").get("a").items());
        }
    }
}
