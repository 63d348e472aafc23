package io.muster.raft;

import static io.muster.raft.Probe.GROUP;
import static io.muster.raft.Probe.messages;
import static io.muster.raft.Probe.propose;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that an idle group quiesces and wakes when it is used. */
class QuiescenceTest {
    private static final int ELECTION = Probe.TIMING.electionTicks();
    private static final int LONG = 10 * ELECTION;

    private final Probe leader = Probe.fresh(1).lead(2);

    QuiescenceTest() {
        leader.receive(leader.ack(2, 1));
        leader.receive(leader.ack(3, 1));
        leader.step(new Input.PeerSilent(2, false), new Input.PeerSilent(3, false));
    }

    /** Advances time while the given voters answer each heartbeat. */
    private static void answered(Probe leader, int ticks, long... voters) {
        for (int i = 0; i < ticks; i++) {
            for (Message.Heartbeat beat : messages(leader.tick(1), Message.Heartbeat.class)) {
                if (LongStream.of(voters).anyMatch(voter -> voter == beat.to())) {
                    leader.receive(answer(beat));
                }
            }
        }
    }

    /** Like {@link #answered}, but also completes all writes. */
    private void idle(int ticks, long... voters) {
        for (int i = 0; i < ticks; i++) {
            answered(leader, 1, voters);
            leader.sync();
        }
    }

    private static Message.HeartbeatReply answer(Message.Heartbeat beat) {
        return new Message.HeartbeatReply(
                GROUP, beat.to(), 1, beat.term(), beat.round(), beat.sent(), 1, beat.resting());
    }

    private void quiesce() {
        idle(2 * ELECTION, 2, 3);
        assertEquals(List.of(), leader.tick(LONG), "nobody wants anything");
    }

    @Test
    void aLeaderSuspendsHeartbeatsOnceAllFollowersAgreeAndResumesThemOnAProposal() {
        quiesce();
        assertEquals(Role.LEADER, leader.replica.status().role());
        assertTrue(leader.replica.due() > leader.now() + ELECTION);
        assertEquals(2, messages(leader.step(propose(7)), Message.Append.class).size());
        List<Message.Heartbeat> beats = messages(leader.tick(1), Message.Heartbeat.class);
        assertEquals(2, beats.size());
        assertFalse(beats.getFirst().resting());
    }

    @Test
    void anUnresponsiveFollowerPreventsSuspendingHeartbeatsUnlessItsNodeIsDown() {
        idle(2 * ELECTION, 2);
        assertFalse(messages(leader.tick(ELECTION / 2), Message.Heartbeat.class).isEmpty());
        leader.step(new Input.PeerSilent(3, true));
        idle(2 * ELECTION, 2);
        assertEquals(List.of(), leader.tick(LONG));
        leader.step(new Input.PeerSilent(3, false));
        assertEquals(2, messages(leader.tick(1), Message.Heartbeat.class).size());
    }

    @Test
    void anIdleLeaderResumesHeartbeatsWhenAFollowerAsksForThem() {
        quiesce();
        long term = leader.replica.status().term();
        leader.receive(new Message.HeartbeatReply(GROUP, 3, 1, term, 1_000, 1, 1, false));
        assertEquals(2, messages(leader.tick(1), Message.Heartbeat.class).size());
    }

    @Test
    void anIdleLeaderStepsDownWithinAnElectionTimeoutOfLosingContactWithAMajority() {
        quiesce();
        leader.step(new Input.PeerSilent(2, true));
        assertEquals(List.of(), leader.tick(1), "the other one is enough");
        leader.step(new Input.PeerSilent(3, true));
        leader.tick(ELECTION - Probe.TIMING.silentTicks());
        assertEquals(Role.FOLLOWER, leader.replica.status().role());
    }

    @Test
    void aReadNeedsAQuorumEvenWhileAnIdleGroupHasSuspendedHeartbeats() {
        quiesce();
        List<Effect> asked = leader.step(new Input.ReadAsked(5, false));
        assertEquals(2, messages(asked, Message.Heartbeat.class).size());
        assertTrue(Probe.only(asked, Effect.AnswerRead.class).isEmpty());
        List<Message.Heartbeat> next = messages(leader.tick(ELECTION / 2), Message.Heartbeat.class);
        assertFalse(next.isEmpty() || next.getLast().resting(), "it does not rest before there is an answer");
    }

    @Test
    void aLeaderWhoseDiskHangsStepsDownEvenWhileHeartbeatsAreSuspended() {
        quiesce();
        leader.step(new Input.Applied(1), new Input.SnapshotTaken(mark(leader), 0));
        answered(leader, ELECTION + 1, 2, 3);
        assertEquals(Role.FOLLOWER, leader.replica.status().role());
    }

    private static SnapshotMark mark(Probe of) {
        return new SnapshotMark(
                new EntryId(1, of.replica.status().term()),
                Membership.ofVoters(1, 2, 3).encode());
    }

    private static Probe restingFollower() {
        Probe follower = Probe.fresh(1);
        follower.step(new Input.PeerSilent(2, false), new Input.PeerSilent(3, false));
        Entry entry = Probe.entry(1, 3);
        follower.receive(new Message.Append(GROUP, 2, 1, 3, 1, EntryId.ZERO, 0, List.of(entry)));
        follower.sync();
        List<Effect> answer = follower.receive(new Message.Heartbeat(GROUP, 2, 1, 3, 1, 1, 1, false, true));
        assertTrue(messages(answer, Message.HeartbeatReply.class).getFirst().resting());
        follower.sync();
        assertEquals(List.of(), messages(follower.tick(LONG), Message.Vote.class));
        return follower;
    }

    @Test
    void aFollowerAgreesToSuspendHeartbeatsOnlyWhenCaughtUp() {
        Probe follower = Probe.fresh(1);
        follower.step(new Input.PeerSilent(2, false));
        follower.receive(new Message.Append(GROUP, 2, 1, 3, 1, EntryId.ZERO, 0, List.of(Probe.entry(1, 3))));
        follower.sync();
        List<Effect> answer = follower.receive(new Message.Heartbeat(GROUP, 2, 1, 3, 1, 2, 2, false, true));
        assertFalse(messages(answer, Message.HeartbeatReply.class).getFirst().resting());
        assertFalse(messages(follower.tick(LONG), Message.Vote.class).isEmpty());
    }

    @Test
    void aFollowerCampaignsWhenTheLeadersNodeStopsResponding() {
        Probe follower = restingFollower();
        follower.step(new Input.PeerSilent(3, true));
        assertEquals(List.of(), messages(follower.tick(LONG), Message.Vote.class));
        follower.step(new Input.PeerSilent(2, true));
        int timeoutTicks = ELECTION + Probe.TIMING.jitterTicks() - Probe.TIMING.silentTicks();
        assertFalse(messages(follower.tick(timeoutTicks), Message.Vote.class).isEmpty());
    }

    @Test
    void anIdleFollowerRefusesAPreVoteAndAsksTheLeaderToResumeHeartbeats() {
        Probe follower = restingFollower();
        List<Effect> said = follower.receive(new Message.Vote(GROUP, 3, 1, 3, true, 9, new EntryId(1, 3), false));
        assertFalse(messages(said, Message.VoteReply.class).getFirst().granted());
        Message.HeartbeatReply call =
                messages(said, Message.HeartbeatReply.class).getFirst();
        assertEquals(2, call.to());
        assertFalse(messages(follower.tick(2 * ELECTION), Message.Vote.class).isEmpty(), "if it does not speak");

        quiesce();
        leader.receive(
                new Message.HeartbeatReply(GROUP, 2, 1, leader.replica.status().term(), 0, 0, 0));
        assertEquals(2, messages(leader.tick(1), Message.Heartbeat.class).size());
    }

    @Test
    void aLeaderThatStepsDownWhileHeartbeatsAreSuspendedNotifiesItsFollowers() {
        quiesce();
        long term = leader.replica.status().term();
        List<Effect> said = leader.receive(new Message.HeartbeatReply(GROUP, 2, 1, term + 1, 0, 0, 0));
        assertEquals(2, messages(said, Message.HeartbeatReply.class).size());

        Probe follower = restingFollower();
        follower.receive(new Message.HeartbeatReply(GROUP, 2, 1, 3, 0, 0, 0));
        assertFalse(messages(follower.tick(2 * ELECTION), Message.Vote.class).isEmpty());
    }

    /** The leader was paused, another one was elected, and no message has arrived since. */
    @Test
    void anIdleLeaderStepsDownAfterItsProcessWasPausedForAnElectionTimeout() {
        quiesce();
        long before = leader.now();
        leader.tick(ELECTION);
        leader.step(new Input.StoodStill(before));
        assertNotEquals(Role.LEADER, leader.replica.status().role());
    }

    @Test
    void anIdleFollowerGrantsTheSecondPreVoteRequestFromItsFormerLeader() {
        Probe follower = restingFollower();
        Message.Vote asked = new Message.Vote(GROUP, 2, 1, 3, true, 9, new EntryId(1, 3), false);
        assertFalse(messages(follower.receive(asked), Message.VoteReply.class)
                .getFirst()
                .granted());
        assertTrue(messages(follower.receive(asked), Message.VoteReply.class)
                .getFirst()
                .granted());
    }

    @Test
    void aLeaderHasNoLeaseWhileHeartbeatsAreSuspended() {
        ElectionTiming timing = new ElectionTiming(
                Probe.TIMING.heartbeatTicks(), ELECTION, Probe.TIMING.jitterTicks(), 1, ELECTION / 2, ELECTION / 4);
        Probe reading = new Probe(1, Restored.empty(), timing, 1, 2, 3).lead(2);
        reading.receive(reading.ack(2, 1));
        reading.receive(reading.ack(3, 1));
        reading.step(new Input.PeerSilent(2, false), new Input.PeerSilent(3, false));
        reading.step(new Input.ReadAsked(5, true));
        for (int i = 0; i < 5 * ELECTION; i++) {
            for (Message.Heartbeat beat : messages(reading.tick(1), Message.Heartbeat.class)) {
                assertFalse(beat.binding() && beat.resting());
                reading.receive(answer(beat));
            }
            reading.sync();
        }
        assertEquals(List.of(), reading.tick(ELECTION));
        assertNull(reading.replica.lease());
    }
}
