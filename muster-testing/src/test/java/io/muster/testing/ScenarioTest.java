package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Outcome;
import io.muster.raft.HardState;
import io.muster.raft.Message;
import io.muster.raft.ReplicationLimits;
import io.muster.testing.load.Caller;
import io.muster.testing.scale.SeedRange;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import io.muster.testing.sim.Weather;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scenarios for faults that have caused data loss in other systems. */
@Tag("slow")
class ScenarioTest {
    private static final SimOptions THREE = SimOptions.THREE_NODES;

    @Test
    void anIsolatedLeadersUncommittedWriteIsOverwrittenByTheNewLeader() {
        SimCluster cluster = SimCluster.start(11, THREE);
        Caller caller = cluster.caller();
        Caller second = cluster.caller();
        SimNode old = cluster.leader();
        cluster.isolate(old);
        Caller.Write lost = caller.write(old, 0, Duration.ofMillis(500));
        cluster.run(50);
        assertTrue(old.leads(), "it does not know yet");
        SimNode next = cluster.otherThan(old);
        cluster.leaderOtherThan(old, 5_000);
        Caller.Write kept = second.write(next, 0);
        cluster.await("a write on the side of the majority", 5_000, kept::acknowledged);
        cluster.world().network().heal();
        cluster.converge();
        cluster.run(1_000);
        assertFalse(lost.acknowledged());
        assertEquals(Outcome.UNKNOWN, lost.failed(), "its caller could not know");
        for (SimNode node : cluster.world().nodes()) {
            assertEquals(kept.value(), cluster.valueAt(node, 0));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aGrantedVoteSurvivesAPowerLoss(long seed) {
        SimCluster cluster = SimCluster.start(seed, THREE);
        SimNode voter = cluster.node(2);
        List<Message.VoteReply> told = new ArrayList<>();
        // Record the vote and drop it, so that no candidate wins.
        cluster.drop(message -> {
            if (message instanceof Message.VoteReply reply && !reply.pre()) {
                if (reply.granted() && reply.from() == voter.key()) {
                    told.add(reply);
                }
                return true;
            }
            return false;
        });
        cluster.await("a vote of n2", 20_000, () -> !told.isEmpty());
        Message.VoteReply vote = told.getLast();
        cluster.powerLoss(List.of(voter));
        voter.start();
        cluster.await("n2 to come back", 1_000, voter::running);
        HardState found = voter.view(0).journal().durableState();
        assertTrue(found.term() >= vote.term(), "the term is not forgotten");
        if (found.term() == vote.term()) {
            assertEquals(vote.to(), found.votedFor(), "nor is the vote");
        }
        // S1 and S12 are checked regardless of the winner.
        cluster.world().network().clearFilters();
        cluster.leader();
    }

    @Test
    void aFollowerIsolatedForAMinuteRejoinsWithoutCausingAnElection() {
        SimCluster cluster = SimCluster.start(12, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode alone = cluster.otherThan(leader);
        long term = cluster.term();
        cluster.isolate(alone);
        for (int second = 0; second < 60; second++) {
            Caller.Write write = caller.write(leader, 0);
            cluster.run(1_000);
            assertTrue(write.acknowledged());
        }
        assertEquals(term, alone.status().term(), "it asks, and never raises its term");
        cluster.world().network().heal();
        cluster.run(10_000);
        assertTrue(leader.leads(), "the leader is the same");
        assertEquals(term, cluster.term(), "and so is the term");
        cluster.converge();
    }

    @Test
    void anIsolatedLeaderStepsDownWithoutCompletingAnyReadOrWrite() {
        SimCluster cluster = SimCluster.start(13, THREE);
        Caller caller = cluster.caller();
        Caller reader = cluster.caller();
        SimNode old = cluster.leader();
        cluster.isolate(old);
        Caller.Read read = reader.read(old, 0);
        Caller.Write write = caller.write(old, 0);
        cluster.run(1_300);
        assertFalse(old.leads());
        assertFalse(read.answered());
        assertFalse(write.acknowledged());
        SimNode next = cluster.otherThan(old);
        cluster.callerAt(next);
        cluster.world().network().heal();
        cluster.converge();
    }

    @Test
    void theClusterSurvivesAOneWayCutOfAnyLink() {
        for (int from = 1; from <= 3; from++) {
            for (int to = 1; to <= 3; to++) {
                if (from != to) {
                    surviveOneWayCut(from, to);
                }
            }
        }
    }

    private static void surviveOneWayCut(int from, int to) {
        SimCluster cluster = SimCluster.start(20 + from * 10L + to, THREE);
        Caller caller = cluster.caller();
        cluster.world().network().cut(from - 1, to - 1);
        cluster.run(10_000);
        long term = cluster.term();
        cluster.await("a leader that works", 10_000, () -> {
            Caller.Write[] writes = cluster.world().nodes().stream()
                    .filter(SimNode::leads)
                    .map(node -> caller.write(node, 0))
                    .toArray(Caller.Write[]::new);
            cluster.run(200);
            return List.of(writes).stream().anyMatch(Caller.Write::acknowledged);
        });
        cluster.run(10_000);
        assertTrue(cluster.term() <= term + 1, "stable although " + from + " does not reach " + to);
        long before = cluster.term();
        cluster.world().network().heal();
        cluster.run(5_000);
        assertTrue(cluster.term() <= before + 2, "healing costs few elections");
        cluster.converge();
    }

    @Test
    void aLostAppendIsNoticedAndSentAgain() {
        SimCluster cluster = SimCluster.start(14, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode victim = cluster.otherThan(leader);
        cluster.converge();
        long term = cluster.term();
        AtomicInteger lost = new AtomicInteger();
        cluster.drop(m -> m instanceof Message.Append append
                && m.to() == victim.key()
                && !append.entries().isEmpty()
                && lost.getAndIncrement() < 1);
        List<Caller.Write> writes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            writes.add(caller.write(leader, i));
            cluster.run(5);
        }
        cluster.run(1_000);
        assertTrue(lost.get() > 1, "one was lost, others came");
        cluster.converge();
        assertEquals(term, cluster.term(), "no election was needed");
        assertTrue(writes.stream().allMatch(Caller.Write::acknowledged));
    }

    @Test
    void replicationStalledAtTheInFlightLimitByALostAcknowledgementResumes() {
        ReplicationLimits single = new ReplicationLimits(1 << 20, 1, 8 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 10, 100);
        SimOptions narrow = THREE.withLimits(single);
        SimCluster cluster = SimCluster.start(15, narrow);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode victim = cluster.otherThan(leader);
        cluster.converge();
        AtomicInteger lost = new AtomicInteger();
        cluster.drop(m -> m instanceof Message.AppendReply && m.from() == victim.key() && lost.getAndIncrement() < 1);
        caller.write(leader, 0);
        cluster.run(100);
        Caller.Write next = caller.write(leader, 1);
        cluster.await("the next one to get there", 5_000, () -> cluster.valueAt(victim, 1) == next.value());
        assertTrue(lost.get() > 1);
        cluster.converge();
    }

    @Test
    void noAcknowledgedWriteIsLostWhenAllNodesLosePower() {
        SimCluster cluster = SimCluster.start(16, THREE);
        Caller caller = cluster.caller();
        for (int round = 0; round < 20; round++) {
            SimNode leader = cluster.leader();
            List<Caller.Write> writes = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                writes.add(caller.write(leader, i));
                cluster.run(1);
            }
            cluster.run(cluster.world().scheduler().now() % 7);
            List<Caller.Write> acknowledged =
                    writes.stream().filter(Caller.Write::acknowledged).toList();
            cluster.powerLoss(cluster.world().nodes());
            cluster.run(100);
            cluster.world().nodes().forEach(SimNode::start);
            cluster.leader();
            cluster.converge();
            for (Caller.Write write : acknowledged) {
                long value = cluster.valueAt(cluster.node(1), writes.indexOf(write));
                assertEquals(write.value(), value, "round " + round);
            }
        }
    }

    @Test
    void splitVotesResolveWithinFiveTerms() {
        int slow = 0;
        for (long seed : SeedRange.from(0, 20, 1_000).toArray()) {
            // all start at once, and four voters can split evenly
            SimCluster cluster = SimCluster.start(seed, THREE.withNodes(4));
            SimNode leader = cluster.leader();
            slow += leader.status().term() > 5 ? 1 : 0;
        }
        assertTrue(slow <= 1, slow + " cold starts took more than five terms");
    }

    @Test
    void theTermDoesNotGrowWhileTheMajorityIsGone() {
        SimCluster cluster = SimCluster.start(17, THREE);
        SimNode leader = cluster.leader();
        long term = cluster.term();
        SimNode survivor = cluster.otherThan(leader);
        for (SimNode node : cluster.world().nodes()) {
            if (node != survivor) {
                cluster.powerLoss(List.of(node));
            }
        }
        cluster.run(600_000);
        assertEquals(term, survivor.status().term());
    }

    @Test
    void aLeaderWhoseDiskHangsIsReplacedAndComesBack() {
        SimCluster cluster = SimCluster.start(18, THREE);
        Caller caller = cluster.caller();
        SimNode old = cluster.leader();
        long hangs = cluster.world().scheduler().now() + 10_000_000;
        old.stallDisk(hangs);
        caller.write(old, 0);
        // It transfers leadership after half an election timeout. Failure detection would take more than two.
        cluster.leaderOtherThan(old, 1_000);
        assertFalse(old.leads());
        cluster.run(10_000);
        cluster.converge();
    }

    @Test
    void eachWriteIsAppliedOnceWhenAllFramesAreDuplicated() {
        SimCluster cluster = SimCluster.start(19, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode follower = cluster.otherThan(leader);
        cluster.world().network().weather(new Weather(100, 5_000, 5, 0, 1_000, false, 10_000));
        List<Caller.Write> writes = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            Caller.Write write = caller.write(follower, i % 5);
            // The caller also retries the same command id through every node.
            cluster.world().nodes().forEach(write::send);
            writes.add(write);
            cluster.run(20);
        }
        cluster.run(2_000);
        cluster.converge();
        assertTrue(writes.stream().allMatch(Caller.Write::acknowledged));
        assertTrue(cluster.world().settle().of("applied: DUPLICATE") > 100, "repetitions did reach the log");
        // O9 of the oracle has checked that each of them took effect at one index only
        assertEquals((1 + 50L) * 3, cluster.world().counts().of("applied: RESULT"));
    }

    @Test
    void theLeaderRepairsADivergentFollowerLogAfterAtMostThreeRejectedAppends() {
        SimCluster cluster = SimCluster.start(21, THREE);
        Caller caller = cluster.caller();
        SimNode old = cluster.leader();
        cluster.converge();
        cluster.isolate(old);
        for (int i = 0; i < 40; i++) {
            caller.write(old, 0);
        }
        cluster.run(100);
        SimNode next = cluster.otherThan(old);
        cluster.leaderOtherThan(old, 5_000);
        Caller second = cluster.callerAt(next);
        for (int i = 0; i < 2_000; i++) {
            second.write(next, i % 7);
            cluster.run(1);
        }
        AtomicInteger rejections = new AtomicInteger();
        cluster.drop(m -> {
            if (m instanceof Message.AppendReply reply && m.from() == old.key() && !reply.accepted()) {
                rejections.incrementAndGet();
            }
            return false;
        });
        cluster.world().network().heal();
        cluster.converge();
        // The logs diverge in only one term.
        assertTrue(rejections.get() <= 3, rejections + " rejected appends");
    }

    @Test
    void aLeaderAnswersNoStaleReadAfterAPause() {
        SimCluster cluster = SimCluster.start(22, THREE);
        Caller caller = cluster.caller();
        SimNode old = cluster.leader();
        Caller.Write first = caller.write(old, 0);
        cluster.await("a write", 1_000, first::acknowledged);
        Caller.Read asleep = caller.read(old, 0);
        old.pause(5_000_000);
        SimNode next = cluster.otherThan(old);
        cluster.leaderOtherThan(old, 4_000);
        Caller second = cluster.callerAt(next);
        Caller.Write newer = second.write(next, 0);
        cluster.insist(newer, next);
        Caller.Read late = caller.read(old, 0);
        cluster.run(10_000);
        // the read began before the newer write, so it may see either; it must never come from the old leadership alone
        assertTrue(!asleep.answered() || asleep.value() == first.value() || asleep.value() == newer.value());
        assertTrue(!late.answered() || late.value() == newer.value(), "asked after the newer write");
        assertNotEquals(0, newer.value());
        cluster.converge();
    }

    /** Repeatedly submits ten times the limit of pending calls. Only the excess is rejected, and immediately. */
    @Test
    @Tag("deep")
    void overloadCausesNoLeaderChangeAndLosesNoAcknowledgedWrite() {
        SimCluster cluster = SimCluster.start(36, THREE);
        SimNode leader = cluster.leader();
        long term = cluster.term();
        List<Caller.Write> all = new ArrayList<>();
        for (int round = 0; round < 3; round++) {
            Caller caller = cluster.caller();
            for (int i = 0; i < 100_000; i++) {
                all.add(caller.write(leader, i % 64));
            }
            long refused = all.stream().filter(write -> write.failed() != null).count();
            assertTrue(refused > 80_000L * (round + 1), refused + " refused before any time has passed");
            cluster.run(5_000);
        }
        long acknowledged = all.stream().filter(Caller.Write::acknowledged).count();
        long definite =
                all.stream().filter(write -> write.failed() == Outcome.DEFINITE).count();
        assertEquals(all.size(), acknowledged + definite, "each call has ended, and none in doubt");
        assertTrue(acknowledged >= 30_000, acknowledged + " acknowledged");
        assertTrue(leader.leads(), "heartbeats had their turn");
        assertEquals(term, cluster.term());
        cluster.converge();
    }
}
