package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A placed shard that is retired and begins again, which only some of the nodes hold. */
@Tag("slow")
class RetiredShardTest {
    private static final String SHARD = "muster-shard-0";

    private static PlacedCluster clusterWithItem(long seed) {
        PlacedCluster cluster = new PlacedCluster(seed, 5, 5, "muster.shards", "1");
        cluster.settle();
        cluster.ledgers("n1").get("a").add("old");
        return cluster;
    }

    private static void retireAndBringBack(PlacedCluster cluster, List<String> nodes) {
        for (String node : nodes) {
            cluster.keys.put(node, Map.of("muster.groups.retired", SHARD));
            cluster.sim.restart(node);
        }
        cluster.sim.runFor(PlacedCluster.SECOND.multipliedBy(5));
        cluster.keys.clear();
        nodes.forEach(cluster.sim::restart);
        cluster.sim.runFor(PlacedCluster.SECOND.multipliedBy(20));
    }

    private static void assertItems(PlacedCluster cluster, String... items) {
        cluster.settle();
        for (String node : cluster.sim.ids()) {
            assertEquals(List.of(items), cluster.ledgers(node).get("a").items(), node);
        }
    }

    @Test
    void aHolderThatMissedTheRetirementSetsItsReplicaAside() {
        for (int holder = 0; holder < 3; holder++) {
            try (PlacedCluster cluster = clusterWithItem(holder)) {
                String absent = cluster.status().shards().getFirst().replicas().get(holder);
                cluster.sim.stop(absent);
                retireAndBringBack(cluster, new ArrayList<>(cluster.running()));
                cluster.ledgers(cluster.running().getFirst()).get("a").add("new");

                cluster.sim.restart(absent);
                cluster.sim.runFor(PlacedCluster.SECOND.multipliedBy(5));
                ClusterStatus halted = cluster.sim.node(absent).glance(SHARD);
                assertTrue(String.valueOf(halted.reason()).contains("MUSTER-0210"), halted::toString);
                cluster.sim.restart(absent);
                assertItems(cluster, "new");
            }
        }
    }

    /** Such a node gets no heartbeat of the successor, only the report that it is no member. */
    @Test
    void aHolderThatTheSuccessorHasLeftOutSetsItsReplicaAside() {
        try (PlacedCluster cluster = clusterWithItem(3)) {
            String absent = cluster.status().shards().getFirst().replicas().getFirst();
            cluster.sim.stop(absent);
            retireAndBringBack(cluster, new ArrayList<>(cluster.running()));
            cluster.sim.runUntil(
                    "other holders",
                    PlacedCluster.TIMEOUT.multipliedBy(4),
                    () -> cluster.sim.node(cluster.sim.leader(SHARD)).glance(SHARD).members().stream()
                            .noneMatch(member -> member.id().equals(absent)));

            cluster.sim.restart(absent);
            cluster.sim.runFor(PlacedCluster.SECOND.multipliedBy(5));
            ClusterStatus halted = cluster.sim.node(absent).glance(SHARD);
            assertTrue(String.valueOf(halted.reason()).contains("MUSTER-0210"), halted::toString);
        }
    }

    @Test
    void oneNodeCannotRetireItWhetherOrNotItIsAHolder() {
        try (PlacedCluster cluster = clusterWithItem(7)) {
            for (String node : cluster.sim.ids()) {
                retireAndBringBack(cluster, List.of(node));
                assertItems(cluster, "old");
            }
        }
    }
}
