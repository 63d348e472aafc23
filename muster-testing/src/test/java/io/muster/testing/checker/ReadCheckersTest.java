package io.muster.testing.checker;

import static io.muster.testing.checker.Actor.GROUP;
import static io.muster.testing.checker.Actor.breaks;
import static io.muster.testing.checker.Actor.status;

import io.muster.Consistency;
import io.muster.raft.EntryId;
import io.muster.raft.Input;
import io.muster.raft.Message;
import io.muster.raft.Role;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that each read checker detects its violation and accepts correct behaviour. */
class ReadCheckersTest {
    private static Message.Heartbeat beat(long to, long term, long round) {
        return new Message.Heartbeat(GROUP, 1, to, term, round, 0, 0, false, false);
    }

    private static Message.ReadIndexReply grant(long from, long to, long term, long read, long index) {
        return new Message.ReadIndexReply(GROUP, from, to, term, read, true, index);
    }

    private static Message.ReadIndex question(long from, long term, long read) {
        return new Message.ReadIndex(GROUP, from, 1, term, read, false);
    }

    @Test
    @Tag("RD1")
    void detectsALeaderGrantingAReadIndexBelowTheFirstEntryOfItsTerm() {
        Checkers checkers = Actor.only(new ReadAfterOwnCommit());
        Actor leader =
                new Actor(checkers, 1, 3).appends(1, true).appends(2, true).is(Role.LEADER, 2, 1, 2);
        checkers.answering(leader, 7, 2);
        leader.says(grant(1, 2, 2, 8, 2));
        breaks("RD1", () -> checkers.answering(leader, 7, 1));
        breaks("RD1", () -> leader.says(grant(1, 2, 2, 8, 1)));
        // This checker does not apply to followers.
        checkers.answering(new Actor(checkers, 2, 3).is(Role.FOLLOWER, 2, 1, 2), 9, 1);
    }

    /** Three voters, of which the first leads term 2. */
    private static final class Cluster {
        private final CommittedLog committed = new CommittedLog();
        private final Checkers checkers = Actor.only(new ReadIndexFresh(committed));
        private final Actor leader = new Actor(checkers, 1, 3).is(Role.LEADER, 2, 1, 0);
        private final Actor follower = new Actor(checkers, 2, 3).is(Role.FOLLOWER, 2, 1, 0);

        void commits() {
            Actor writer = new Actor(checkers, 3, 3).appends(2, true);
            committed.extend(writer.journal().issued(), 1, 2);
        }
    }

    @Test
    @Tag("RD2")
    void detectsAReadAnsweredBeforeAMajorityReceivedAHeartbeatSentAfterTheRead() {
        Cluster cluster = new Cluster();
        cluster.leader.says(beat(2, 2, 5)).gets(new Input.ReadAsked(70, false)).says(beat(2, 2, 6));
        breaks("RD2", () -> cluster.checkers.answering(cluster.leader, 70, 0));
        cluster.follower.gets(beat(2, 2, 5));
        breaks("RD2", () -> cluster.checkers.answering(cluster.leader, 70, 0));
        cluster.follower.gets(beat(2, 2, 6));
        cluster.checkers.answering(cluster.leader, 70, 0);
    }

    @Test
    @Tag("RD2")
    void detectsAReadConfirmedByAHeartbeatRoundOfAnotherTerm() {
        Cluster cluster = new Cluster();
        cluster.leader.gets(new Input.ReadAsked(70, false)).says(beat(2, 2, 6));
        cluster.follower.is(Role.FOLLOWER, 3, 0, 0).gets(beat(2, 2, 6));
        breaks("RD2", () -> cluster.checkers.answering(cluster.leader, 70, 0));
        Cluster again = new Cluster();
        again.leader.gets(new Input.ReadAsked(71, false)).says(beat(2, 2, 6));
        again.follower.gets(beat(2, 2, 6));
        again.leader.is(Role.LEADER, 4, 1, 0);
        breaks("RD2", () -> again.checkers.answering(again.leader, 71, 0));
    }

    @Test
    @Tag("RD2")
    void detectsAReadIndexGrantedToAFollowerBeforeANewHeartbeatReachedAMajority() {
        Cluster cluster = new Cluster();
        cluster.follower.gets(new Input.ReadAsked(80, false));
        cluster.leader.says(beat(2, 2, 5)).gets(question(2, 2, 80)).says(beat(2, 2, 6));
        cluster.follower.gets(beat(2, 2, 5));
        breaks("RD2", () -> cluster.leader.says(grant(1, 2, 2, 80, 0)));
        cluster.follower.gets(beat(2, 2, 6));
        // For a duplicated request, the first arrival counts.
        cluster.leader.gets(question(2, 2, 80)).says(grant(1, 2, 2, 80, 0));
        cluster.checkers.answering(cluster.follower, 80, 0);
        breaks("RD2", () -> cluster.leader.says(grant(1, 2, 2, 81, 0)));
    }

    @Test
    @Tag("RD2")
    void aSoleVoterMayServeALinearizableReadWithoutAHeartbeatRound() {
        Checkers checkers = Actor.only(new ReadIndexFresh(new CommittedLog()));
        Actor alone = new Actor(checkers, 1, 1).is(Role.LEADER, 1, 1, 0);
        alone.gets(new Input.ReadAsked(70, false));
        checkers.answering(alone, 70, 0);
        Cluster three = new Cluster();
        three.leader.gets(new Input.ReadAsked(70, false));
        breaks("RD2", () -> three.checkers.answering(three.leader, 70, 0));
    }

    @Test
    @Tag("RD2")
    void detectsAReusedReadId() {
        Cluster cluster = new Cluster();
        cluster.follower.gets(new Input.ReadAsked(80, false)).gets(new Input.ReadAsked(81, false));
        breaks("RD2", () -> cluster.follower.gets(new Input.ReadAsked(80, false)));
        breaks("RD2", () -> cluster.leader.gets(new Input.ReadAsked(81, false)));
    }

    @Test
    @Tag("RD2")
    void detectsAReadIndexBelowAnEntryCommittedBeforeTheRead() {
        Cluster cluster = new Cluster();
        cluster.follower.gets(new Input.ReadAsked(80, false));
        cluster.commits();
        cluster.follower.gets(new Input.ReadAsked(81, false));
        cluster.checkers.answering(cluster.follower, 80, 0);
        breaks("RD2", () -> cluster.checkers.answering(cluster.follower, 81, 0));
        cluster.checkers.answering(cluster.follower, 81, 1);
    }

    @Test
    @Tag("RD3")
    void detectsAReadThatRunsBeforeItsReadIndexIsApplied() {
        Checkers checkers = Actor.only(new AppliedBeforeRead());
        Actor node = new Actor(checkers, 1, 3);
        checkers.reading(node, 5, 5);
        checkers.reading(node, 5, 9);
        breaks("RD3", () -> checkers.reading(node, 5, 4));
    }

    private static Message.Heartbeat binding(long to, long round) {
        return new Message.Heartbeat(GROUP, 1, to, 2, round, 0, 0, true, false);
    }

    @Test
    @Tag("RD4")
    void detectsAVoteCastInAnyTermWhileTheVoterIsBoundByALeaderLease() {
        Actor voter = new Actor(Actor.only(new LeaseKept()), 2, 3).is(Role.FOLLOWER, 2, 1, 0);
        voter.gets(new Input.Tick(100)).saves(2, 1, true).gets(binding(2, 7));
        voter.gets(new Input.Tick(100 + Actor.BINDING - 1)).saves(3, 0, true);
        breaks("RD4", () -> voter.saves(3, 3, true));
        breaks("RD4", () -> voter.saves(4, 2, true));
        voter.gets(new Input.Tick(100 + Actor.BINDING)).saves(5, 3, true);
        // A restarted node may have made a lease promise just before it stopped.
        voter.restarts().gets(new Input.Tick(3));
        breaks("RD4", () -> voter.saves(6, 3, true));
        voter.gets(new Input.Tick(3 + Actor.BINDING)).saves(7, 3, true);
    }

    /** The transfer target loses its first election and campaigns again. */
    @Test
    @Tag("RD4")
    void theTargetOfALeadershipTransferMayVoteForItselfDuringTheLeadersLease() {
        Actor voter = new Actor(Actor.only(new LeaseKept()), 2, 3).is(Role.FOLLOWER, 2, 1, 0);
        voter.gets(new Input.Tick(100)).saves(2, 1, true).gets(binding(2, 7));
        voter.gets(new Message.TimeoutNow(GROUP, 3, 2, 1, new EntryId(1, 1)));
        breaks("RD4", () -> voter.saves(4, 2, true));
        voter.gets(new Message.TimeoutNow(GROUP, 1, 2, 2, new EntryId(1, 1)));
        voter.saves(3, 2, true).saves(4, 2, true);
    }

    @Test
    @Tag("RD4")
    void detectsALeaseReadWhenNoMajorityHasReceivedARecentHeartbeat() {
        Checkers checkers = Actor.only(new LeaseKept());
        Actor leader = new Actor(checkers, 1, 3).is(Role.LEADER, 2, 1, 0).gets(new Input.Tick(100));
        Actor voter = new Actor(checkers, 2, 3).is(Role.FOLLOWER, 2, 1, 0);
        leader.says(binding(2, 7)).says(binding(3, 7));
        breaks("RD4", () -> checkers.known(leader, Consistency.LEASE));
        checkers.known(leader, Consistency.SESSION);
        leader.gets(new Input.Tick(110)).says(binding(2, 8));
        voter.gets(binding(2, 7));
        checkers.known(leader, Consistency.LEASE);
        leader.gets(new Input.Tick(100 + Actor.LEASE));
        breaks("RD4", () -> checkers.known(leader, Consistency.LEASE));
        voter.gets(binding(2, 8));
        checkers.known(leader, Consistency.LEASE);
        leader.is(Role.FOLLOWER, 2, 0, 0);
        breaks("RD4", () -> checkers.known(leader, Consistency.LEASE));
    }

    @Test
    @Tag("RD5")
    void detectsAFollowerUsingAReadIndexThatTheCurrentLeaderDidNotGrant() {
        Checkers checkers = Actor.only(new FollowerReadFromLeader());
        new Actor(checkers, 1, 3).gets(new Input.Tick(1), status(Role.LEADER, 4, 1, 0));
        Actor follower = new Actor(checkers, 2, 3).is(Role.FOLLOWER, 4, 1, 0);
        follower.gets(grant(1, 2, 4, 80, 7));
        checkers.answering(follower, 80, 7);
        breaks("RD5", () -> checkers.answering(follower, 80, 6));
        breaks("RD5", () -> checkers.answering(follower, 81, 7));
        follower.gets(grant(3, 2, 4, 82, 7));
        breaks("RD5", () -> checkers.answering(follower, 82, 7));
        follower.is(Role.FOLLOWER, 5, 0, 0).gets(grant(1, 2, 4, 83, 7));
        breaks("RD5", () -> checkers.answering(follower, 83, 7));
        follower.gets(new Input.Tick(3));
        breaks("RD5", () -> checkers.answering(follower, 84, 7));
        // A leader needs no read index from another node.
        checkers.answering(new Actor(checkers, 3, 3).is(Role.LEADER, 6, 3, 0), 85, 7);
    }

    @Test
    @Tag("RD6")
    void detectsAReadThatUsesAReadIndexRequestedBeforeARestart() {
        Checkers checkers = Actor.only(new KnownBeforeRead());
        Actor node = new Actor(checkers, 1, 3);
        breaks("RD6", () -> checkers.reading(node, 0, 9));
        node.gets(new Input.ReadAsked(Long.MAX_VALUE, false)).gets(new Input.ReadAsked(Long.MIN_VALUE, false));
        checkers.answering(node, Long.MAX_VALUE, 5);
        checkers.reading(node, 5, 9);
        breaks("RD6", () -> checkers.reading(node, 6, 9));
        node.restarts().gets(new Input.ReadAsked(100, false));
        // Replies to the previous incarnation.
        checkers.answering(node, Long.MIN_VALUE, 9);
        checkers.answering(node, 99, 9);
        breaks("RD6", () -> checkers.reading(node, 5, 9));
        checkers.answering(node, 100, 9);
        checkers.reading(node, 9, 9);
    }

    @Test
    @Tag("RD6")
    void detectsAReadServedBeforeTheNodeKnowsTheCommitIndex() {
        Checkers checkers = Actor.only(new KnownBeforeRead());
        Actor node = new Actor(checkers, 1, 3).is(Role.FOLLOWER, 2, 1, 0);
        checkers.known(node, Consistency.LOCAL);
        breaks("RD6", () -> checkers.known(node, Consistency.SESSION));
        node.gets(new Input.ReadAsked(100, false));
        checkers.answering(node, 100, 0);
        checkers.known(node, Consistency.SESSION);
        Actor leader = new Actor(checkers, 2, 3).appends(2, true).is(Role.LEADER, 2, 2, 1);
        checkers.known(leader, Consistency.LEASE);
        breaks("RD6", () -> checkers.known(leader.is(Role.LEADER, 3, 2, 1), Consistency.LEASE));
    }
}
