package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Membership.Change;
import io.muster.raft.Membership.Standing;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReconfigurationTest {
    /** Returns the leader of term 1 among voters 1, 2 and 3, with its no-op entry committed and announced. */
    private static Probe leader() {
        Probe leader = Probe.fresh(1).lead(2);
        leader.receive(leader.ack(2, 1));
        leader.receive(leader.ack(3, 1));
        leader.tick(10);
        return leader;
    }

    private static List<Effect> ask(Probe leader, long key, Standing standing) {
        return leader.step(new Input.MembershipAsked(7, List.of(new Change(key, standing, null))));
    }

    private static Refusal refused(List<Effect> effects) {
        return only(effects, Effect.RefuseRequest.class).getFirst().refusal();
    }

    private static Membership members(Probe probe) {
        return probe.replica.status().membership();
    }

    /** S18: otherwise two leaders could start changes with disjoint majorities. */
    @Test
    void noMembershipChangeBeginsBeforeTheLeaderHasCommittedInItsTerm() {
        Probe leader = Probe.fresh(1).lead(2);
        assertInstanceOf(Refusal.ChangePending.class, refused(ask(leader, 4, Standing.LEARNER)));
    }

    @Test
    void aNodeMustCatchUpBeforeItBecomesAVoter() {
        Probe leader = leader();
        assertInstanceOf(Refusal.NotCaughtUp.class, refused(ask(leader, 4, Standing.VOTER)));
        ask(leader, 4, Standing.LEARNER);
        leader.sync();
        leader.receive(leader.ack(2, 2));
        assertInstanceOf(Refusal.NotCaughtUp.class, refused(ask(leader, 4, Standing.VOTER)));
        leader.receive(leader.ack(4, 2));
        assertEquals(List.of(new Effect.Began(7)), only(ask(leader, 4, Standing.VOTER), Effect.Began.class));
        assertTrue(members(leader).electorate().joint());
    }

    /** Guards against: a learner is never promoted under steady load. */
    @Test
    void aLearnerIsPromotedOnlyIfItHoldsTheEntriesCommittedAnElectionTimeoutAgo() {
        Probe leader = leader();
        ask(leader, 4, Standing.LEARNER);
        leader.sync();
        leader.receive(leader.ack(2, 2));
        leader.receive(leader.ack(4, 2));
        leader.step(Probe.propose(1, 2, 3));
        leader.sync();
        leader.receive(leader.ack(2, 5));
        for (int beats = 0; beats < 25; beats++) {
            leader.sync();
            for (Message.Heartbeat beat : messages(leader.tick(10), Message.Heartbeat.class)) {
                if (beat.to() == 2) {
                    leader.receive(leader.beatReply(2, beat, 5));
                }
            }
        }
        assertInstanceOf(Refusal.NotCaughtUp.class, refused(ask(leader, 4, Standing.VOTER)));
        leader.receive(leader.ack(4, 5));
        leader.step(Probe.propose(4));
        leader.sync();
        leader.receive(leader.ack(2, 6));
        assertEquals(List.of(new Effect.Began(7)), only(ask(leader, 4, Standing.VOTER), Effect.Began.class));
    }

    /** Only one change runs at a time, and both majorities are needed until it ends (mutants MU42, MU45). */
    @Test
    void aLeaderEndsJointConsensusOnceMajoritiesOfOldAndNewVotersHaveAcknowledged() {
        Probe leader = leader();
        ask(leader, 4, Standing.LEARNER);
        leader.sync();
        leader.receive(leader.ack(2, 2));
        leader.receive(leader.ack(4, 2));
        List<Change> swap = List.of(
                new Change(4, Standing.VOTER, null),
                new Change(2, Standing.GONE, null),
                new Change(3, Standing.GONE, null));
        leader.step(new Input.MembershipAsked(8, swap));
        leader.sync();
        assertInstanceOf(Refusal.ChangePending.class, refused(ask(leader, 5, Standing.LEARNER)));
        leader.receive(leader.ack(4, 3));
        assertEquals(2, leader.replica.status().commit(), "the old voters have not agreed");
        List<Effect> ended = leader.receive(leader.ack(2, 3));
        assertEquals(3, leader.replica.status().commit());
        assertEquals(1, only(ended, Write.Append.class).size(), "the configuration that ends the change");
        assertFalse(members(leader).electorate().joint());
        leader.sync();
        leader.receive(leader.ack(4, 4));
        assertEquals(4, leader.replica.status().commit(), "the new voters decide alone");
    }

    /** The rule also covers a change that needs no joint consensus (mutant MU45). */
    @Test
    void aSecondMembershipChangeIsRefusedWhileOneIsPending() {
        Probe leader = leader();
        ask(leader, 4, Standing.LEARNER);
        assertInstanceOf(Refusal.ChangePending.class, refused(ask(leader, 5, Standing.LEARNER)));
    }

    /** Otherwise an operator's mistake could stop a healthy group. */
    @Test
    void aMembershipChangeThatLeavesNoReachableMajorityIsRefused() {
        Probe leader = leader();
        leader.step(new Input.PeerUnreachable(3));
        assertEquals(new Refusal.NoQuorum(1, 2), refused(ask(leader, 2, Standing.GONE)));
        assertEquals(List.of(new Effect.Began(7)), only(ask(leader, 3, Standing.GONE), Effect.Began.class));
    }

    /** Covers invariant S24 and mutant MU39. */
    @Test
    void aLearnerDoesNotCountTowardsAQuorum() {
        Probe leader = leader();
        ask(leader, 4, Standing.LEARNER);
        leader.sync();
        leader.receive(leader.ack(4, 2));
        assertEquals(1, leader.replica.status().commit());
        leader.receive(leader.ack(3, 2));
        assertEquals(2, leader.replica.status().commit());
    }

    /** Covers mutant MU49. */
    @Test
    void aRemovedLeaderCommitsWithoutCountingItselfAndStepsDown() {
        Probe leader = leader();
        ask(leader, 1, Standing.GONE);
        leader.sync();
        leader.receive(leader.ack(2, 2));
        assertEquals(1, leader.replica.status().commit(), "of 2 and 3 both are needed");
        leader.receive(leader.ack(3, 2));
        leader.sync();
        leader.receive(leader.ack(2, 3));
        List<Effect> last = leader.receive(leader.ack(3, 3));
        assertEquals(3, messages(last, Message.Heartbeat.class).getFirst().commit());
        assertEquals(1, messages(last, Message.TimeoutNow.class).size(), "nobody has to wait for a timeout");
        assertEquals(Role.LEARNER, leader.replica.status().role());
    }

    /**
     * The outgoing voter may be the only node with the newest entry, and so the only electable one (Raft thesis,
     * section 4.2.2).
     */
    @Test
    void anOutgoingVoterMayCampaignUntilItsRemovalIsCommitted() {
        Probe leaving = Probe.fresh(1);
        Membership without = Membership.ofVoters(2, 3);
        List<Entry> entries = List.of(
                new Entry(1, 1, EntryKind.NOOP, Payload.EMPTY), new Entry(2, 1, EntryKind.CONFIG, without.encode()));
        leaving.receive(new Message.Append(GROUP, 2, 1, 1, 1, EntryId.ZERO, 1, entries));
        leaving.sync();
        assertEquals(Role.LEARNER, leaving.replica.status().role());
        assertEquals(2, leaving.campaign().last().index());
        leaving.receive(new Message.Append(GROUP, 2, 1, 1, 2, new EntryId(2, 1), 2, List.of()));
        assertEquals(2, leaving.replica.status().commit());
        assertTrue(messages(leaving.tick(1_000), Message.Vote.class).isEmpty());
    }

    /** Covers invariant S17 and mutant MU46. */
    @Test
    void truncatingAConfigurationRestoresThePreviousOne() {
        Probe old = leader();
        ask(old, 4, Standing.LEARNER);
        assertEquals(4, members(old).members().size());
        Entry other = new Entry(2, 9, EntryKind.NOOP, Payload.EMPTY);
        old.receive(new Message.Append(GROUP, 2, 1, 9, 1, new EntryId(1, 1), 1, List.of(other)));
        assertEquals(3, members(old).members().size());
    }

    /**
     * E4: the target is told to campaign only once it has the whole log, and then skips the timeout and the pre-vote.
     */
    @Test
    void theTargetOfALeadershipTransferIsElectedAsSoonAsItHasCaughtUp() {
        Probe leader = leader();
        leader.step(Probe.propose(1));
        leader.sync();
        List<Effect> asked = leader.step(new Input.TransferAsked(9, 2));
        assertTrue(messages(asked, Message.TimeoutNow.class).isEmpty());
        assertInstanceOf(
                Refusal.HandingOver.class,
                only(leader.step(Probe.propose(2)), Effect.RefuseProposal.class)
                        .getFirst()
                        .refusal());
        Message.TimeoutNow now = messages(leader.receive(leader.ack(2, 2)), Message.TimeoutNow.class)
                .getFirst();
        Probe target = new Probe(2, Probe.log(1, 1, 1, 1), 1, 2, 3);
        List<Effect> campaign = Probe.concat(target.receive(now), target.sync());
        Message.Vote vote = Probe.firstVote(campaign);
        assertFalse(vote.pre());
        assertTrue(vote.asked());
        assertEquals(2, vote.term());
    }

    /** Covers invariant E5. */
    @Test
    void writesResumeAfterALeadershipTransferTimesOut() {
        Probe leader = leader();
        leader.step(new Input.TransferAsked(9, 2));
        for (int i = 0; i < 11; i++) {
            Message.Heartbeat beat =
                    messages(leader.tick(10), Message.Heartbeat.class).getFirst();
            leader.receive(leader.beatReply(2, beat, 1));
        }
        assertEquals(
                1, only(leader.step(Probe.propose(2)), Effect.Accepted.class).size());
    }

    @Test
    void aNodeConfiguredNeverToLeadIgnoresALeadershipTransfer() {
        ElectionTiming never = new ElectionTiming(10, 100, 50, 0, 0, 0);
        Replica observer = new Replica(
                new ReplicaConfig(2, GROUP, Membership.ofVoters(1, 2, 3), never, ReplicationLimits.DEFAULT, 1, false),
                Probe.log(1, 1, 1),
                0);
        Effects effects = new Effects();
        for (int i = 1; i < 2_000; i++) {
            observer.step(new Input.Tick(i), effects);
        }
        observer.step(new Input.Received(new Message.TimeoutNow(GROUP, 1, 2, 1, new EntryId(1, 1))), effects);
        assertEquals(Role.FOLLOWER, observer.status().role());
        assertEquals(1, observer.status().term());
    }
}
