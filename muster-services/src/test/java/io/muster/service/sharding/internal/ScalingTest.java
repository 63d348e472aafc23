package io.muster.service.sharding.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.Member;
import io.muster.MembershipException;
import io.muster.MusterNode;
import io.muster.config.ClusterKeys;
import io.muster.testing.SimNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Grows and shrinks a cluster only by starting and stopping nodes, as a StatefulSet does. */
@Tag("deep")
class ScalingTest {

    private static final String MAIN = MusterNode.DEFAULT_GROUP;
    private static final List<String> PERMANENT = List.of("n1", "n2", "n3");
    private static final List<String> TEMPORARY = List.of("n4", "n5");
    private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private static PlacedCluster cluster(long seed, int nodes, boolean placed) {
        return new PlacedCluster(
                seed,
                nodes,
                3,
                "muster.members.permanent",
                "n1,n2,n3",
                "muster.shards",
                "6",
                "muster.placement.enabled",
                "" + placed);
    }

    private static List<ClusterStatus> groups(MusterNode node) {
        return node.groups().stream().map(node::glance).toList();
    }

    private static List<String> members(ClusterStatus group) {
        return group.members().stream().map(Member::id).toList();
    }

    /** Waits until exactly these nodes are the ready voters of every group that is not placed. */
    private static void awaitVoters(PlacedCluster cluster, List<String> ids) {
        Predicate<ClusterStatus> complete = group -> group.ready()
                && group.members().stream().allMatch(Member::voter)
                && (members(group).equals(ids) || isPlaced(cluster, group));
        cluster.sim.runUntil(
                "the voters " + ids,
                LIMIT,
                () -> ids.stream()
                        .flatMap(id -> groups(cluster.sim.node(id)).stream())
                        .allMatch(complete));
    }

    private static boolean isPlaced(PlacedCluster cluster, ClusterStatus group) {
        return group.group().startsWith("muster-shard")
                && cluster.sim.node(group.nodeId()).config().get(ClusterKeys.PLACEMENT_ENABLED);
    }

    private static void grow(PlacedCluster cluster, List<String> ids) {
        ids.forEach(cluster.sim::restart);
        awaitVoters(cluster, cluster.running());
        // A node is ready once it reaches the leaders, which can be before a follower has connected to it.
        cluster.sim.runUntil(
                "contact between all nodes",
                Duration.ofSeconds(5),
                () -> cluster.running().stream()
                        .flatMap(id -> cluster.sim.node(id).glance(MAIN).members().stream())
                        .noneMatch(member -> member.state() == Member.State.UNREACHABLE));
    }

    private static void signal(PlacedCluster cluster, List<String> ids) {
        for (String id : ids) {
            MusterNode node = cluster.sim.node(id);
            node.host().start("signal", () -> {
                cluster.on(id).close();
                node.close();
            });
        }
    }

    private static void stopTogether(PlacedCluster cluster, List<String> ids) {
        signal(cluster, ids);
        cluster.sim.runUntil("the end of " + ids, LIMIT, () -> ids.stream().noneMatch(cluster.sim::isRunning));
    }

    /** Shrinks the cluster, and at once stops a permanent member too. */
    private static void shrinkAndRestartOne(PlacedCluster cluster, List<String> ids) {
        stopTogether(cluster, ids);
        cluster.sim.stop("n1");
        cluster.sim.runFor(Duration.ofSeconds(5));
        for (ClusterStatus group : groups(cluster.sim.node("n2"))) {
            assertEquals(PERMANENT, members(group), group.group());
            assertTrue(group.ready(), group::toString);
        }
        assertTolerates(0, cluster);
        grow(cluster, List.of("n1"));
        assertTolerates(1, cluster);
    }

    /** Gives every shard its majority on the nodes that will leave. */
    private static void moveAllShardsToTheLastThree(PlacedCluster cluster) {
        List<String> first = List.of("n1", "n2");
        first.forEach(id -> cluster.on(id).sharding().setDraining(id, true));
        cluster.settle().shards().forEach(shard -> assertEquals(List.of("n3", "n4", "n5"), shard.replicas()));
        first.forEach(id -> cluster.on(id).sharding().setDraining(id, false));
    }

    private static void assertTolerates(int failures, PlacedCluster cluster) {
        assertEquals(failures, cluster.sim.node("n2").glance(MAIN).failuresTolerated());
        assertEquals(failures, cluster.metric("n2", "muster_failures_tolerated"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void membersComeAndGoWithKeptOrDeletedData(boolean placed) {
        try (PlacedCluster cluster = cluster(1, 5, placed)) {
            cluster.startLoad(12);
            for (int round = 0; round < 3; round++) {
                grow(cluster, TEMPORARY);
                assertEquals(2, cluster.sim.node("n2").glance(MAIN).failuresTolerated());
                if (placed) {
                    moveAllShardsToTheLastThree(cluster);
                }
                assertEquals(placed ? 1 : 2, cluster.metric("n2", "muster_failures_tolerated"));
                cluster.sim.node("n1").administration().transfer(MAIN, "n5", LIMIT);
                shrinkAndRestartOne(cluster, TEMPORARY);
                if (round == 1) {
                    TEMPORARY.forEach(cluster.sim::wipe);
                }
            }
            cluster.checkLoad();
        }
    }

    @Test
    void aMajorityLeavesAtOnce() {
        List<String> four = List.of("n4", "n5", "n6", "n7");
        try (PlacedCluster cluster = cluster(2, 7, false)) {
            grow(cluster, four);
            shrinkAndRestartOne(cluster, four);
        }
    }

    @Test
    void aLeaderThatTransfersNothingLeaves() {
        try (PlacedCluster cluster = cluster(3, 5, false)) {
            cluster.keys.put("n5", Map.of("muster.leadership.transfer-on-stop", "false"));
            grow(cluster, TEMPORARY);
            cluster.sim.node("n1").administration().transfer(MAIN, "n5", LIMIT);
            shrinkAndRestartOne(cluster, TEMPORARY);
        }
    }

    @Test
    void aCrashedOrCutOffMemberIsRemovedAndReturnsByItself() {
        try (PlacedCluster cluster = cluster(4, 5, false)) {
            SimNodes sim = cluster.sim;
            grow(cluster, TEMPORARY);
            sim.crash("n4");
            sim.partition("n5");
            awaitVoters(cluster, PERMANENT);
            // A volume that is replaced meanwhile is unknown to the nodes that return.
            sim.stop("n1");
            sim.wipe("n1");
            sim.restart("n1");
            awaitVoters(cluster, PERMANENT);
            sim.heal();
            grow(cluster, List.of("n4"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theWholeClusterStopsAndStartsAgain(boolean placed) {
        try (PlacedCluster cluster = cluster(5, 5, placed)) {
            grow(cluster, TEMPORARY);
            cluster.settle();
            stopTogether(cluster, FIVE);
            grow(cluster, FIVE);
            // A placed shard may have its majority on the two nodes that stay down.
            if (!placed) {
                stopTogether(cluster, FIVE);
                grow(cluster, PERMANENT);
            }
        }
    }

    @Test
    void ofTwoVotersThatStopOneWaitsForTheOthersReturn() {
        try (PlacedCluster cluster =
                new PlacedCluster(8, 3, 3, "muster.shutdown.await-quorum", "2m", "muster.shards", "2")) {
            SimNodes sim = cluster.sim;
            List<String> both = List.of("n1", "n3");
            signal(cluster, both);
            sim.runFor(Duration.ofSeconds(30));
            List<String> down = both.stream().filter(id -> !sim.isRunning(id)).toList();
            assertEquals(1, down.size());
            assertEquals(1, cluster.ledgers("n2").get("l").add("item"));

            sim.restart(down.getFirst());
            sim.runUntil(
                    "the second stop",
                    Duration.ofSeconds(20),
                    () -> cluster.running().size() == 2);

            // The wait is bounded, and a cluster that stops as a whole does not wait.
            signal(cluster, down);
            sim.runFor(Duration.ofSeconds(110));
            assertEquals(2, cluster.running().size());
            sim.runUntil(
                    "the end of the wait",
                    Duration.ofSeconds(30),
                    () -> cluster.running().size() == 1);
            grow(cluster, both);
            stopTogether(cluster, PERMANENT);
        }
    }

    @Test
    void aLeaderThatWaitsForAVotersReturnGivesUpItsGroups() {
        try (PlacedCluster cluster = new PlacedCluster(
                9,
                3,
                3,
                "muster.shutdown.await-quorum",
                "2m",
                "muster.leadership.transfer-on-stop",
                "false",
                "muster.shards",
                "1")) {
            SimNodes sim = cluster.sim;
            sim.crash("n3");
            sim.runFor(Duration.ofSeconds(5));
            // Without a transfer on stop, n1 is in the position of a node that wins an election while it stops.
            List.of(MAIN, "muster-shard-0")
                    .forEach(group -> sim.node("n1").administration().transfer(group, "n1", LIMIT));
            signal(cluster, List.of("n1"));
            for (int count = 1; count <= 20; count++) {
                sim.runFor(Duration.ofSeconds(2));
                assertEquals(count, cluster.ledgers("n2").get("l").add("item"));
            }
            assertTrue(sim.isRunning("n1"));
        }
    }

    @Test
    void aRunningTemporaryMemberIsNotRemovedByHand() {
        try (PlacedCluster cluster = cluster(6, 4, false)) {
            grow(cluster, List.of("n4"));
            String message = assertThrows(
                            MembershipException.class,
                            () -> cluster.sim.node("n1").administration().remove("n4", LIMIT))
                    .getMessage();
            assertTrue(message.contains("MUSTER-0657"), message);
        }
    }

    @Test
    void aRemovedNodeThatReturnsSaysHowToAddIt() {
        try (PlacedCluster cluster =
                new PlacedCluster(7, 5, 5, "muster.placement.enabled", "false", "muster.shards", "1")) {
            SimNodes sim = cluster.sim;
            awaitVoters(cluster, FIVE);
            sim.stop("n5");
            sim.node("n1").administration().remove("n5", LIMIT);
            // For a short time, the leader would still send it the entry.
            sim.runFor(Duration.ofSeconds(10));
            sim.restart("n5");
            sim.runFor(Duration.ofSeconds(30));

            String address = sim.node("n5").config().node().advertise();
            String reason = String.valueOf(sim.node("n5").glance(MAIN).reason());
            assertTrue(reason.startsWith("MUSTER-0603 this node was removed"), reason);
            assertTrue(reason.endsWith("muster members add n5 " + address), reason);

            sim.node("n1").administration().add("n5", address, LIMIT);
            awaitVoters(cluster, FIVE);
        }
    }
}
