package io.muster.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.Consistency;
import io.muster.raft.Message;
import io.muster.testing.load.Caller;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cost of reads and the safety of leases. The client oracle checks every result. */
@Tag("slow")
class ReadScenarioTest {
    private static final SimOptions THREE = SimOptions.THREE_NODES;

    /** Counts read index requests and heartbeat rounds. */
    private static final class Rounds {
        private final Set<Long> begun = new TreeSet<>();
        private int questions;
        private int binding;

        Rounds(SimCluster cluster) {
            cluster.drop(message -> {
                if (message instanceof Message.Heartbeat beat) {
                    begun.add(beat.round());
                    binding += beat.binding() ? 1 : 0;
                }
                questions += message instanceof Message.ReadIndex ? 1 : 0;
                return false;
            });
        }
    }

    @Test
    void aThousandConcurrentFollowerReadsShareOneHeartbeatRound() {
        SimCluster cluster = SimCluster.start(31, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        SimNode follower = cluster.otherThan(leader);
        Caller.Write write = caller.write(leader, 0);
        cluster.await("a write", 1_000, write::acknowledged);
        cluster.converge();
        Rounds rounds = new Rounds(cluster);
        List<Caller.Read> reads =
                Stream.generate(() -> caller.read(follower, 0)).limit(1_000).toList();
        cluster.await("all reads", 1_000, () -> reads.stream().allMatch(Caller.Read::answered));
        assertTrue(rounds.questions <= 2, rounds.questions + " questions to the leader");
        // Allow for regular heartbeats.
        assertTrue(rounds.begun.size() <= 3, "rounds " + rounds.begun);
        assertEquals(0, rounds.binding, "nobody has asked for a lease");
    }

    @Test
    void leaseReadsNeedOnlyOccasionalHeartbeatRounds() {
        SimCluster cluster = SimCluster.start(32, THREE);
        Caller caller = cluster.caller();
        SimNode leader = cluster.leader();
        Caller.Write write = caller.write(leader, 0);
        cluster.await("a write", 1_000, write::acknowledged);
        Rounds rounds = new Rounds(cluster);
        for (int i = 0; i < 2_000; i++) {
            Caller.Read read = caller.read(leader, 0, Consistency.LEASE);
            cluster.run(1);
            assertTrue(read.answered(), "read " + i);
        }
        // two seconds: a lease of 200 ms is renewed in its second half, and the leader beats every 100 ms
        assertTrue(rounds.begun.size() <= 45, rounds.begun.size() + " rounds for 2000 reads");
    }

    /** Clients call both sides of a partition. The old leader may answer only while no other leader can exist. */
    @ParameterizedTest
    @ValueSource(longs = {33, 34, 35, 36, 37, 38})
    void settingTheClockBackDoesNotExtendALeadersLease(long seed) {
        SimCluster cluster = SimCluster.start(seed, THREE);
        Caller caller = cluster.caller();
        SimNode old = cluster.leader();
        Caller.Write first = caller.write(old, 0);
        cluster.await("a write", 1_000, first::acknowledged);
        SimNode next = cluster.otherThan(old);
        Caller second = cluster.callerAt(next);
        Caller.Read lease = caller.read(old, 0, Consistency.LEASE);
        cluster.await("a lease", 1_000, lease::answered);
        old.clock().wall(-3_600_000);
        old.clock().rate(900);
        cluster.world().nodes().stream()
                .filter(node -> node != old)
                .forEach(node -> node.clock().rate(1_100));
        cluster.isolate(old);
        // Also reset the connections to the old leader, which triggers an election immediately.
        for (SimNode other : cluster.world().nodes()) {
            if (other != old) {
                cluster.world().network().reset(old.index(), other.index());
            }
        }
        List<Caller.Read> reads = new ArrayList<>();
        Caller.Write newer = second.write(next, 0);
        int answeredAlone = 0;
        for (int i = 0; i < 1_500 && !newer.acknowledged(); i++) {
            Caller.Read read = caller.read(old, 0, Consistency.LEASE);
            cluster.run(1);
            answeredAlone += read.answered() ? 1 : 0;
        }
        cluster.insist(newer, next);
        for (int i = 0; i < 100; i++) {
            reads.add(caller.read(old, 0, Consistency.LEASE));
            cluster.run(1);
        }
        assertTrue(answeredAlone > 0, "it had a lease when it was cut off");
        assertFalse(reads.stream().anyMatch(Caller.Read::answered), "others have committed something");
        cluster.world().network().heal();
        cluster.converge();
    }

    @ParameterizedTest
    @ValueSource(longs = {41, 42, 43, 44})
    void aLeaderDoesNotTrustItsLeaseAfterAPause(long seed) {
        SimCluster cluster = SimCluster.start(seed, THREE);
        Caller caller = cluster.caller();
        SimNode old = cluster.leader();
        Caller.Write first = caller.write(old, 0);
        cluster.await("a write", 1_000, first::acknowledged);
        Caller.Read lease = caller.read(old, 0, Consistency.LEASE);
        cluster.await("a lease", 1_000, lease::answered);
        // The read starts during the lease, but the node is paused before it runs.
        Caller.Read asleep = caller.read(old, 0, Consistency.LEASE);
        old.pause(5_000_000);
        SimNode next = cluster.otherThan(old);
        cluster.leaderOtherThan(old, 4_000);
        Caller second = cluster.callerAt(next);
        Caller.Write newer = second.write(next, 0);
        cluster.insist(newer, next);
        Caller.Read late = caller.read(old, 0, Consistency.LEASE);
        cluster.run(10_000);
        assertTrue(!late.answered() || late.value() == newer.value(), "asked after the newer write");
        assertTrue(!asleep.answered() || asleep.value() == newer.value(), "its lease was over when it woke");
        cluster.converge();
    }

    @Test
    @Tag("RD4")
    void aRestartedVoterDoesNotVoteWhileTheOldLeadersLeaseMayBeValid() {
        for (long seed = 50; seed < 60; seed++) {
            SimCluster cluster = SimCluster.start(seed, THREE);
            Caller caller = cluster.caller();
            SimNode old = cluster.leader();
            SimNode voter = cluster.otherThan(old);
            Caller.Read lease = caller.read(old, 0, Consistency.LEASE);
            cluster.await("a lease", 1_000, lease::answered);
            cluster.powerLoss(List.of(voter));
            cluster.isolate(old);
            voter.start();
            // The checkers verify RD4 and O4 meanwhile.
            SimNode next = cluster.leaderOtherThan(old, 10_000);
            assertTrue(next.leads());
        }
    }
}
