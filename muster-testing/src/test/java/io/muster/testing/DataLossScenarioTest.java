package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.node.storage.GroupIds;
import io.muster.raft.quorum.Electorate;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.SimData;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes that restart with wiped or rolled-back data. */
@Tag("slow")
class DataLossScenarioTest {
    private static final SimOptions THREE = SimOptions.THREE_NODES;

    private static void write(SimCluster cluster, Caller caller, SimNode leader, int writes) {
        for (int i = 0; i < writes; i++) {
            Caller.Write write = caller.write(leader, i % 7);
            cluster.await("write " + i, 1_000, write::acknowledged);
        }
    }

    private static void comeBackEmpty(SimCluster cluster, SimNode leader, SimNode wiped) {
        wiped.crash(SimDisk.Loss.ALL);
        wiped.data().wipe();
        wiped.start();
        cluster.await("it to have asked", 5_000, () -> !votes(leader, wiped));
    }

    @Test
    void aWipedNodeIsReadmittedWithoutDataLoss() {
        SimCluster cluster = SimCluster.start(73, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode follower = cluster.otherThan(leader);
        write(cluster, caller, leader, 30);
        cluster.converge();
        follower.crash(SimDisk.Loss.ALL);
        follower.data().wipe();
        comeBackWithLess(cluster, caller, leader, follower);
    }

    /** Guards against: the leader alternates between the node's old and new directory ids. */
    @Test
    void aStaleConnectionDoesNotMakeTheLeaderReadmitAWipedNodeTwice() {
        SimCluster cluster = SimCluster.start(73, THREE);
        SimNode leader = cluster.leader();
        SimNode wiped = cluster.otherThan(leader);
        cluster.run(1_000);
        comeBackEmpty(cluster, leader, wiped);
        cluster.world().network().cut(wiped.index(), leader.index());
        cluster.await(
                "it to be a learner",
                1_000,
                () -> !leader.status().membership().electorate().joint());
        long takenIn = leader.status().membershipIndex();
        cluster.run(1_000);
        assertEquals(takenIn, leader.status().membershipIndex());

        cluster.world().network().heal();
        cluster.await("its vote to count again", 5_000, () -> votes(leader, wiped));
    }

    /** Guards against: a later leader that never met the new incarnation records the old directory id. */
    @Test
    void aNewLeaderDoesNotDemoteAWipedNodeThatHasAlreadyRejoinedAsAVoter() {
        SimCluster cluster = SimCluster.start(73, THREE);
        SimNode leader = cluster.leader();
        SimNode wiped = cluster.otherThan(leader);
        SimNode next = cluster.otherThan(leader, wiped);
        cluster.run(1_000);
        leader.call(running -> {
            running.administration().transfer(GroupIds.CATALOG_NAME, leader.name(), Duration.ofSeconds(5));
            return true;
        });
        cluster.world().network().cut(wiped.index(), next.index());
        comeBackEmpty(cluster, leader, wiped);
        cluster.await("its vote to count again", 5_000, () -> votes(leader, wiped));
        cluster.await(
                "the change to end",
                1_000,
                () -> !next.status().membership().electorate().joint());
        leader.call(running -> {
            running.administration().transfer("default", next.name(), Duration.ofSeconds(5));
            return true;
        });
        cluster.run(1_000);
        assertTrue(next.leads() && votes(next, wiped));
    }

    @Test
    void aNodeRestartedFromAnOldCopyOfItsDiskRejoinsWithoutDataLoss() {
        SimCluster cluster = SimCluster.start(74, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode follower = cluster.otherThan(leader);
        write(cluster, caller, leader, 10);
        cluster.converge();
        follower.crash(SimDisk.Loss.NONE);
        SimData.Backup backup = follower.data().backup();
        follower.start();
        cluster.run(1_000);
        write(cluster, caller, leader, 30);
        cluster.converge();
        follower.crash(SimDisk.Loss.ALL);
        follower.data().restore(backup);
        comeBackWithLess(cluster, caller, leader, follower);
    }

    private static boolean votes(SimNode leader, SimNode node) {
        Electorate voters = leader.status().membership().electorate();
        return !voters.joint() && voters.contains(node.key()) && leader.status().membershipIndex() > 1;
    }

    /** A write stored on two of three nodes survives when one of them is down and the other is wiped. */
    @Test
    void aWipedNodeDoesNotHelpElectACandidateThatLacksAcknowledgedEntries() {
        SimCluster cluster = SimCluster.start(75, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode wiped = cluster.otherThan(leader);
        SimNode behind = cluster.world().nodes().stream()
                .filter(node -> node != leader && node != wiped)
                .findFirst()
                .orElseThrow();
        write(cluster, caller, leader, 10);
        cluster.run(1_000);
        behind.crash(SimDisk.Loss.NONE);
        write(cluster, caller, leader, 10);
        leader.crash(SimDisk.Loss.NONE);
        wiped.crash(SimDisk.Loss.ALL);
        wiped.data().wipe();
        wiped.start();
        behind.start();
        cluster.run(10_000);
        assertFalse(wiped.leads() || behind.leads(), "an acknowledged write would be lost");
        leader.start();
        cluster.converge();
        write(cluster, caller, cluster.leader(), 5);
    }

    private static void comeBackWithLess(SimCluster cluster, Caller caller, SimNode leader, SimNode follower) {
        long held = leader.view(0).journal().durable().last();
        follower.start();
        cluster.await("it to run", 1_000, follower::running);
        assertNotEquals(held, follower.view(0).journal().durable().last());
        write(cluster, caller, leader, 5);
        // Until the leader has noticed the loss, the follower still counts as a voter.
        cluster.converge();
        cluster.await("its vote counts again", 5_000, () -> votes(leader, follower));
        cluster.converge();
        leader.pause(5_000_000);
        cluster.leaderOtherThan(leader, 5_000);
        cluster.run(6_000);
        cluster.converge();
        assertTrue(follower.view(0).journal().durable().last() > held);
    }
}
