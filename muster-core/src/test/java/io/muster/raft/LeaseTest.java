package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RD4")
class LeaseTest {
    private static final int BINDING = 26;
    private static final int LEASE = 20;
    private static final ElectionTiming TIMING = new ElectionTiming(10, 100, 50, 1, BINDING, LEASE);

    private final Probe leader = new Probe(1, Restored.empty(), TIMING, 1, 2, 3).lead(2);

    LeaseTest() {
        leader.receive(leader.ack(2, 1));
    }

    private static Message.Heartbeat beat(List<Effect> effects) {
        return messages(effects, Message.Heartbeat.class).getFirst();
    }

    /** Requests a lease read. Node 2 answers the heartbeat round after the given number of ticks. */
    private void lease(int later) {
        Message.Heartbeat round = beat(leader.step(new Input.ReadAsked(5, true)));
        assertTrue(round.binding());
        leader.tick(later);
        leader.receive(leader.beatReply(2, round, 1));
    }

    @Test
    void aLeaseStartsWhenItsHeartbeatRoundIsSent() {
        long sent = leader.now();
        lease(15);
        assertEquals(new Lease(sent + LEASE, 1), leader.replica.lease());
        leader.tick(4);
        assertNotNull(leader.replica.lease());
        leader.tick(1);
        assertNull(leader.replica.lease());
    }

    @Test
    void aHeartbeatReplyThatTakesAWholeLeaseDurationGrantsNoLease() {
        lease(LEASE);
        assertNull(leader.replica.lease());
    }

    @Test
    void aLeaderRenewsItsLeaseOnlyForAWhileAfterAReadAskedToUseIt() {
        assertFalse(beat(leader.step(new Input.ReadAsked(4, false))).binding());
        lease(0);
        assertTrue(beat(leader.tick(10)).binding(), "for a while");
        leader.tick(TIMING.electionTicks() - 20);
        leader.receive(leader.ack(2, 1));
        leader.tick(10);
        assertFalse(beat(leader.tick(10)).binding());
    }

    @Test
    void aLeaderGainsNoLeaseFromAReplyToAHeartbeatThatDidNotAskForOne() {
        leader.step(new Input.ReadAsked(5, true));
        leader.tick(TIMING.electionTicks() / 2);
        leader.receive(leader.ack(2, 1));
        leader.tick(TIMING.electionTicks() / 2);
        Message.Heartbeat plain = beat(leader.tick(10));
        assertFalse(plain.binding());
        leader.receive(leader.beatReply(2, plain, 1));
        assertNull(leader.replica.lease());
    }

    @Test
    void aFollowerReadNeedsNoHeartbeatRoundDuringALease() {
        lease(0);
        Message.ReadIndex question = new Message.ReadIndex(GROUP, 3, 1, 1, 70, true);
        List<Effect> within = leader.receive(question);
        assertEquals(List.of(new Effect.Send(new Message.ReadIndexReply(GROUP, 1, 3, 1, 70, true, 1))), within);
        leader.tick(LEASE);
        List<Effect> after = leader.receive(question);
        assertTrue(messages(after, Message.ReadIndexReply.class).isEmpty());
        assertTrue(beat(after).binding());
        List<Effect> strict = leader.receive(new Message.ReadIndex(GROUP, 3, 1, 1, 71, false));
        assertTrue(messages(strict, Message.ReadIndexReply.class).isEmpty());
    }

    @Test
    void aLocalReadRequestOnTheLeaderAlwaysStartsAHeartbeatRound() {
        lease(0);
        List<Effect> asked = leader.step(new Input.ReadAsked(6, true));
        assertTrue(
                only(asked, Effect.AnswerRead.class).isEmpty(), "its caller has compared the clock and found it over");
        assertTrue(beat(asked).binding());
    }

    @Test
    void noLeaseExistsBeforeTheFirstCommitOfTheTerm() {
        Probe fresh = new Probe(1, Restored.empty(), TIMING, 1, 2, 3).lead(2);
        fresh.step(new Input.ReadAsked(5, true));
        Message.Heartbeat round = beat(fresh.tick(10));
        fresh.receive(fresh.beatReply(2, round, 0));
        assertNull(fresh.replica.lease());
        fresh.receive(fresh.ack(2, 1));
        assertNotNull(fresh.replica.lease());
    }

    @Test
    void aLeaderLosesItsLeaseWhenItLearnsOfAHigherTerm() {
        lease(0);
        leader.receive(new Message.Heartbeat(GROUP, 3, 1, 9, 1, 0, 0, false, false));
        assertNull(leader.replica.lease());
    }

    @Test
    void aSingleVoterHasALeaseWithoutHeartbeats() {
        Probe single = new Probe(1, Restored.empty(), TIMING, 1);
        single.tick(30);
        single.sync();
        single.sync();
        assertNotNull(single.replica.lease());
    }

    @Test
    void noHeartbeatRequestsALeaseWhenLeasesAreDisabled() {
        Probe plain = Probe.fresh(1).lead(2);
        plain.receive(plain.ack(2, 1));
        Message.Heartbeat round = beat(plain.step(new Input.ReadAsked(5, true)));
        assertFalse(round.binding());
        plain.receive(plain.beatReply(2, round, 1));
        assertNull(plain.replica.lease());
    }

    private static Message.Vote vote(long term, boolean pre) {
        return new Message.Vote(GROUP, 3, 1, term, pre, 7, new EntryId(9, 4), false);
    }

    private static Probe bound() {
        Probe voter = new Probe(1, Probe.log(4, 0, 4), TIMING, 1, 2, 3);
        voter.tick(2 * BINDING);
        voter.receive(new Message.Heartbeat(GROUP, 2, 1, 5, 1, 0, 0, true, false));
        voter.sync();
        return voter;
    }

    @Test
    void aVoterWithholdsItsVoteDuringALeaseEvenIfItsConnectionToTheLeaderBreaks() {
        Probe voter = bound();
        voter.step(new Input.PeerUnreachable(2));
        for (int i = 1; i < BINDING; i++) {
            List<Effect> effects = voter.tick(1);
            assertTrue(messages(effects, Message.Vote.class).isEmpty(), "not for itself either");
            assertTrue(messages(voter.receive(vote(6, false)), Message.VoteReply.class)
                    .isEmpty());
            assertFalse(messages(voter.receive(vote(5, true)), Message.VoteReply.class)
                    .getFirst()
                    .granted());
        }
        assertEquals(5, voter.replica.status().term());
        voter.tick(1);
        voter.receive(vote(6, false));
        assertTrue(messages(voter.sync(), Message.VoteReply.class).getFirst().granted());
    }

    @Test
    void aVoterWithholdsItsVoteDuringTheLeadersLeaseEvenInALaterTerm() {
        Probe voter = bound();
        voter.receive(new Message.HeartbeatReply(GROUP, 3, 1, 8, 0, 0, 0));
        assertEquals(8, voter.replica.status().term());
        voter.sync();
        assertTrue(
                messages(voter.receive(vote(8, false)), Message.VoteReply.class).isEmpty());
        assertTrue(
                messages(voter.receive(vote(9, false)), Message.VoteReply.class).isEmpty());
        assertEquals(8, voter.replica.status().term());
    }

    @Test
    void aRestartedVoterWithholdsItsVoteUntilAnyEarlierLeaderLeaseHasExpired() {
        Probe voter = new Probe(1, Probe.log(4, 0, 4), TIMING, 1, 2, 3);
        assertTrue(
                messages(voter.receive(vote(6, false)), Message.VoteReply.class).isEmpty());
        voter.tick(BINDING);
        voter.receive(vote(6, false));
        assertTrue(messages(voter.sync(), Message.VoteReply.class).getFirst().granted());
        Probe newborn = new Probe(1, Restored.empty(), TIMING, 1, 2, 3);
        newborn.receive(vote(6, false));
        assertTrue(messages(newborn.sync(), Message.VoteReply.class).getFirst().granted());
    }

    @Test
    void aLeaderGivesUpItsLeaseWhenItSendsTimeoutNow() {
        lease(0);
        assertNotNull(leader.replica.lease());
        leader.sync();
        List<Effect> told = leader.step(new Input.TransferAsked(1, 2));
        assertEquals(1, messages(told, Message.TimeoutNow.class).size());
        assertNull(leader.replica.lease(), "in the same step, so before the message leaves");
        leader.tick(TIMING.electionTicks() / 2);
        leader.receive(leader.ack(2, 1));
        leader.tick(TIMING.electionTicks() / 2);
        assertEquals(0, leader.replica.status().successor(), "the transfer has failed");
        Message.Heartbeat round = beat(leader.step(new Input.ReadAsked(6, true)));
        assertFalse(round.binding());
        leader.receive(leader.beatReply(2, round, 1));
        assertNull(leader.replica.lease(), "it may still arrive");
    }

    @Test
    void aLeaderLeaseDoesNotStopAVoterFromVotingInALeadershipTransfer() {
        Probe voter = bound();
        voter.receive(new Message.Vote(GROUP, 3, 1, 6, false, 7, new EntryId(9, 4), true));
        assertTrue(messages(voter.sync(), Message.VoteReply.class).getFirst().granted());
    }

    @Test
    void aLeaderLeaseDoesNotStopTheTargetOfALeadershipTransferFromCampaigning() {
        Probe voter = bound();
        voter.receive(new Message.TimeoutNow(GROUP, 2, 1, 5, new EntryId(1, 4)));
        assertEquals(2, messages(voter.sync(), Message.Vote.class).size());
        assertEquals(6, voter.replica.status().term());
    }

    @Test
    void aNodeThatDoesNotKnowItIsAVoterWithholdsItsVoteDuringALeaderLease() {
        Probe joining = new Probe(
                new ReplicaConfig(1, GROUP, Membership.NONE, TIMING, ReplicationLimits.DEFAULT, 42, false),
                Restored.empty());
        joining.receive(new Message.Heartbeat(GROUP, 2, 1, 5, 1, 0, 0, true, false));
        joining.sync();
        assertTrue(messages(joining.receive(vote(6, false)), Message.VoteReply.class)
                .isEmpty());
    }

    @Test
    void aLeadershipTransferDisablesLeasesForTheRestOfTheTerm() {
        LeaderLease lease = new LeaderLease(TIMING);
        lease.want(0);
        assertTrue(lease.begins(1, 0));
        lease.confirmed(1);
        assertEquals(LEASE, lease.end());
        lease.giveUp();
        assertTrue(lease.end() < 0);
        lease.want(1);
        assertFalse(lease.begins(2, 1), "what the transfer has sent may still be under way");
        lease.confirmed(2);
        assertTrue(lease.end() < 0);
    }

    @Test
    void aVoterChangeEndsTheLeaderLeaseUntilANewHeartbeatRoundIsConfirmed() {
        LeaderLease lease = new LeaderLease(TIMING);
        lease.want(0);
        lease.begins(1, 0);
        lease.confirmed(1);
        lease.begins(2, 1);
        lease.restart();
        lease.confirmed(2);
        assertTrue(lease.end() < 0);
        assertTrue(lease.begins(3, 2));
        lease.confirmed(3);
        assertEquals(2 + LEASE, lease.end());
    }
}
