package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.MusterNode;
import io.muster.raft.ElectionTiming;
import io.muster.raft.Message;
import io.muster.testing.load.Caller;
import io.muster.testing.scale.SeedRange;
import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that idle groups send no messages and respond as soon as they are used. */
@Tag("slow")
class QuiescenceScenarioTest {
    private static final int ELECTION_MILLIS = 3_000;
    private static final SimOptions PRODUCT = SimOptions.THREE_NODES.withTiming(new ElectionTiming(30, 300, 150));

    private int messages;

    /** Lets a cluster quiesce, and counts the messages of its groups from then on. */
    private SimCluster silent(long seed, SimOptions options) {
        SimCluster cluster = SimCluster.start(seed, options);
        cluster.leader();
        cluster.run(4 * ELECTION_MILLIS);
        listen(cluster);
        return cluster;
    }

    private void listen(SimCluster cluster) {
        messages = 0;
        cluster.drop(message -> {
            messages++;
            return false;
        });
    }

    private static boolean ready(SimNode node) {
        Boolean ready =
                node.call(running -> running.status(MusterNode.DEFAULT_GROUP).ready());
        return ready != null && ready;
    }

    private static boolean allReady(SimCluster cluster) {
        return cluster.world().nodes().stream().allMatch(QuiescenceScenarioTest::ready);
    }

    @Test
    void anIdleClusterSendsNoRaftMessagesYetStaysReadyForWrites() {
        SimCluster cluster = silent(1, PRODUCT.withGroups(3));
        SimNode leader = cluster.leader();
        for (int i = 0; i < 10; i++) {
            cluster.run(ELECTION_MILLIS);
            assertTrue(allReady(cluster));
        }
        assertEquals(0, messages);
        Caller caller = cluster.callerAt(cluster.otherThan(leader));
        Caller.Write write = caller.write(leader, 0);
        cluster.await("a write", 100, write::acknowledged);
        assertEquals(leader, cluster.leader());
        cluster.converge();
    }

    @Test
    void aKilledLeaderOfAnIdleGroupIsReplacedWithinTwoSeconds() {
        for (long seed : SeedRange.from(0, 2, 20).toArray()) {
            SimCluster cluster = silent(seed, PRODUCT);
            SimNode old = cluster.leader();
            long term = old.status().term();
            old.crash(SimDisk.Loss.NONE);
            SimNode next = cluster.leaderOtherThan(old, 2_000);
            assertTrue(next.status().term() > term, "the successor leads a later term");
        }
    }

    @Test
    void aHungLeaderOfAnIdleGroupIsReplacedWithinThreeElectionTimeouts() {
        for (long seed : SeedRange.from(0, 2, 20).toArray()) {
            SimCluster cluster = silent(seed, PRODUCT);
            SimNode old = cluster.leader();
            long term = old.status().term();
            old.pause(60_000_000);
            SimNode next = cluster.leaderOtherThan(old, 3 * ELECTION_MILLIS);
            assertTrue(next.status().term() > term, "the successor leads a later term");
        }
    }

    /** The pause outlasts the quiescent period. */
    @Test
    void anIsolatedLeaderOfAnIdleGroupStepsDownWhenItResumesFromALongPause() {
        SimCluster cluster = silent(6, PRODUCT);
        SimNode old = cluster.leader();
        long until = cluster.world().scheduler().now() + 100_000_000;
        old.pause(100_000_000);
        // Isolate it now, or it would receive its successor's messages when it resumes.
        cluster.isolate(old);
        cluster.leaderOtherThan(old, 3 * ELECTION_MILLIS);
        cluster.run((int) (until - cluster.world().scheduler().now()) / 1_000 + 50);
        assertFalse(old.still());
        assertFalse(old.leads());
    }

    @Test
    void anIdleNodeThatLosesItsQuorumIsUnreadyWithinTwoElectionTimeouts() {
        SimCluster cluster = silent(2, PRODUCT);
        SimNode leader = cluster.leader();
        cluster.isolate(leader);
        cluster.run(2 * ELECTION_MILLIS);
        assertFalse(ready(leader));
        SimNode last = cluster.leaderOtherThan(leader, ELECTION_MILLIS);
        cluster.run(4 * ELECTION_MILLIS);
        cluster.isolate(last);
        cluster.run(2 * ELECTION_MILLIS);
        cluster.world().nodes().forEach(node -> assertFalse(ready(node), node.name()));
        cluster.world().network().heal();
        cluster.leader();
        cluster.await("all to be ready", ELECTION_MILLIS, () -> allReady(cluster));
    }

    @Test
    void followersInAnIdleGroupLearnThatTheLeaderSteppedDown() {
        SimCluster cluster = silent(3, PRODUCT);
        SimNode old = cluster.leader();
        SimNode next = cluster.otherThan(old);
        SimNode rests = cluster.otherThan(old, next);
        cluster.world().network().cut(next.index(), rests.index());
        cluster.world().network().cut(rests.index(), next.index());
        cluster.run(4 * ELECTION_MILLIS);
        // The disconnection has woken the group, which then quiesces again.
        listen(cluster);
        cluster.run(ELECTION_MILLIS);
        assertEquals(0, messages);
        old.call(running -> {
            running.administration().transfer(MusterNode.DEFAULT_GROUP, next.name(), Duration.ofSeconds(1));
            return true;
        });
        cluster.awaitLeading(next);
        cluster.run(2 * ELECTION_MILLIS);
        assertFalse(ready(rests), "it cannot hear who leads");
        assertTrue(ready(old) && ready(next));
    }

    @Test
    void anIdleLeaderWhoseDiskHangsIsReplacedOnceAWriteArrives() {
        SimCluster cluster = silent(4, PRODUCT);
        SimNode old = cluster.leader();
        long term = old.status().term();
        old.stallDisk(Long.MAX_VALUE);
        cluster.run(2 * ELECTION_MILLIS);
        Caller caller = new Caller(cluster.oracle(), cluster.recorder(), 1);
        caller.write(old, 0);
        SimNode next = cluster.leaderOtherThan(old, 3 * ELECTION_MILLIS);
        assertTrue(next.status().term() > term, "the successor leads a later term");
    }

    @Test
    void aFollowerThatMissedHeartbeatsStillCatchesUp() {
        SimCluster cluster = silent(5, PRODUCT);
        SimNode leader = cluster.leader();
        SimNode follower = cluster.otherThan(leader);
        cluster.drop(message -> message instanceof Message.Heartbeat && message.to() == follower.key());
        Caller.Write write = cluster.callerAt(leader).write(leader, 0);
        cluster.await("a write", ELECTION_MILLIS, write::acknowledged);
        cluster.world().network().clearFilters();
        cluster.converge();
        assertEquals(write.value(), cluster.valueAt(follower, 0));
    }
}
