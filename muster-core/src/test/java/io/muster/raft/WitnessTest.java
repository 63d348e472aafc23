package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.TIMING;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a group of two full replicas and a witness, which is node 3. */
@Tag("slow")
class WitnessTest {
    private static final long WITNESS = 3;

    private static Probe witness(Restored found) {
        ReplicationLimits limits = ReplicationLimits.DEFAULT;
        return new Probe(
                new ReplicaConfig(WITNESS, GROUP, Membership.ofVoters(1, 2, 3), TIMING, limits, 42, true), found);
    }

    private static Message.Vote preVote(long from, EntryId last) {
        return new Message.Vote(GROUP, from, WITNESS, 2, true, 7, last, false);
    }

    private static ToyGroup group(long seed) {
        return new ToyGroup(3, 0, seed, TIMING, WITNESS);
    }

    @Test
    void aWitnessVotesButStartsNoElectionOnItsOwn() {
        Probe witness = witness(Probe.log(2, 0, 1, 2));
        assertEquals(Role.WITNESS, witness.replica.status().role());
        assertTrue(messages(witness.tick(5_000), Message.Vote.class).isEmpty());
        List<Effect> answers = Probe.concat(witness.receive(preVote(1, new EntryId(2, 2))), witness.sync());
        assertTrue(messages(answers, Message.VoteReply.class).getFirst().granted());
        assertTrue(messages(witness.tick(5_000), Message.Vote.class).isEmpty(), "the candidate can win without it");
    }

    @Test
    void aWitnessStartsAnElectionWhenACandidatesLogIsBehindTheWitnessLog() {
        Probe witness = witness(Probe.log(2, 0, 1, 2));
        witness.tick(5_000);
        witness.receive(preVote(1, new EntryId(1, 1)));
        assertEquals(2, witness.campaign().last().index());
    }

    @Test
    void aWitnessStartsNoElectionOnceItHearsFromALeader() {
        Probe witness = witness(Probe.log(2, 0, 1, 2));
        witness.tick(5_000);
        witness.receive(preVote(1, new EntryId(1, 1)));
        witness.receive(new Message.Heartbeat(GROUP, 2, WITNESS, 2, 1, 0, 0, false, false));
        assertTrue(messages(witness.tick(5_000), Message.Vote.class).isEmpty());
    }

    @Test
    void aWitnessIgnoresALeadershipTransfer() {
        Probe witness = witness(Probe.log(2, 0, 1, 2));
        List<Effect> effects = witness.receive(new Message.TimeoutNow(GROUP, 1, WITNESS, 2, new EntryId(2, 2)));
        assertEquals(Role.WITNESS, witness.replica.status().role());
        assertTrue(messages(Probe.concat(effects, witness.sync()), Message.Vote.class)
                .isEmpty());
    }

    @Test
    void aWitnessThatLeadsAcceptsNoProposalsAndOffersNoSnapshot() {
        Entry last = Probe.entry(3, 2);
        TermRuns terms = new TermRuns();
        terms.startAt(new EntryId(2, 1));
        terms.add(last.index(), last.term());
        SnapshotMark head =
                new SnapshotMark(new EntryId(2, 1), Membership.ofVoters(1, 2, 3).encode());
        Probe witness = witness(new Restored(new HardState(2, 0, 2), terms, List.of(), head));
        witness.tick(5_000);
        witness.receive(preVote(1, new EntryId(1, 1)));
        witness.lead(1);
        assertEquals(Role.LEADER, witness.replica.status().role());
        assertEquals(
                List.of(new Effect.RefuseProposal(5, new Refusal.NotLeader(0))),
                only(witness.step(Probe.propose(5)), Effect.RefuseProposal.class));
        // The log of node 1 ends before that of the witness begins.
        List<Effect> effects = witness.receive(new Message.AppendReply(
                GROUP, 1, WITNESS, witness.replica.status().term(), 1, false, 3, new EntryId(1, 1)));
        assertTrue(messages(effects, Message.SnapshotOffer.class).isEmpty());
    }

    /** Only the leader and the witness hold an entry, and then the leader fails. */
    @Test
    void aLaggingVoterCatchesUpFromTheWitnessAndLeadsAfterTheLeaderCrashes() {
        int witnessLed = 0;
        for (long seed = 0; seed < 200; seed++) {
            ToyGroup group = group(seed);
            group.run(300);
            ToyNode leader = Objects.requireNonNull(group.leader());
            assertNotEquals(WITNESS, leader.key, "seed " + seed);
            ToyNode other = group.nodes.get(leader.key == 1 ? 1 : 0);
            group.isolate(other, true);
            group.propose();
            group.run(60);
            int acknowledged = group.committed();
            assertEquals(2, acknowledged, "committed with the witness alone, seed " + seed);
            group.crash(leader);
            group.isolate(other, false);
            group.run(1_000);
            group.propose();
            group.run(100);
            assertEquals(other, group.leader(), "seed " + seed + group);
            assertTrue(group.committed() > acknowledged, "seed " + seed + group);
            assertEquals(group.committed(), other.applied.size(), "seed " + seed + group);
            witnessLed += group.witnessLed;
        }
        assertTrue(witnessLed >= 200, "the witness led " + witnessLed + " times");
    }

    /** With compaction, all three nodes must be up at the end, because the witness cannot supply a snapshot. */
    @Test
    void aGroupWithAWitnessCommitsAgainAfterCrashesMessageLossAndPartitions() {
        int committed = 0;
        for (long seed = 0; seed < 150; seed++) {
            ToyGroup group = group(seed);
            boolean compacted = seed % 2 == 0;
            for (int round = 0; round < 60; round++) {
                group.loss = group.random.nextInt(3) == 0 ? group.random.nextDouble() * 0.4 : 0;
                ToyNode victim = group.nodes.get(group.random.nextInt(3));
                switch (group.random.nextInt(compacted ? 7 : 6)) {
                    case 0 -> group.crash(victim);
                    case 1 -> group.isolate(victim, true);
                    case 2 -> group.isolate(victim, false);
                    case 6 -> group.snapshot(victim);
                    default -> group.nodes.forEach(group::start);
                }
                group.propose();
                group.run(1 + group.random.nextInt(60));
            }
            group.loss = 0;
            group.nodes.forEach(group::start);
            group.nodes.forEach(node -> group.isolate(node, false));
            if (!compacted) {
                group.crash(group.nodes.get(group.random.nextInt(3)));
            }
            int before = group.committed();
            group.run(2_000);
            group.propose();
            group.run(200);
            ToyNode leader = Objects.requireNonNull(group.leader(), "seed " + seed);
            assertFalse(leader.key == WITNESS, "the witness has kept the leadership, seed " + seed + group);
            assertTrue(group.committed() > before, "no progress after the faults stopped, seed " + seed + group);
            committed += group.committed();
        }
        assertTrue(committed > 2_000, "the faults left no room for work: " + committed);
    }
}
