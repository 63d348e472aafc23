package io.muster.testing.checker;

import static io.muster.testing.checker.Actor.ELECTION;
import static io.muster.testing.checker.Actor.GROUP;
import static io.muster.testing.checker.Actor.breaks;
import static io.muster.testing.checker.Actor.status;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.EntryId;
import io.muster.raft.Input;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the checkers of membership changes and leadership transfers. */
class MembershipCheckersTest {
    private static final Membership OLD = Membership.ofVoters(1, 2, 3);
    private static final Membership JOINT = OLD.with(List.of(
            new Membership.Change(4, Membership.Standing.VOTER, null),
            new Membership.Change(3, Membership.Standing.GONE, null)));
    private static final Membership NEW = JOINT.settled();
    private static final Membership WITHOUT_1 = Membership.ofVoters(2, 3, 4);
    private static final Input TICK = new Input.Tick(1);
    private static final Status FOLLOWER = status(Role.FOLLOWER, 1, 2, 0);

    private static Actor node(Checker checker) {
        return new Actor(Actor.only(checker), 1, 3);
    }

    private static Actor follower(ConfigInForce checker) {
        return node(checker).is(Role.FOLLOWER, 1, 2, 0);
    }

    @Test
    @Tag("S17")
    void detectsANodeThatDoesNotUseTheNewestConfigurationInItsLog() {
        Actor node = follower(new ConfigInForce(new CommittedLog()));
        node.gets(TICK, FOLLOWER, () -> node.configures(1, JOINT).goesBy(JOINT, 1));
        node.gets(TICK, FOLLOWER, () -> node.cuts(1).goesBy(OLD, 0));
        Actor late = follower(new ConfigInForce(new CommittedLog()));
        breaks("S17", () -> late.gets(TICK, FOLLOWER, () -> late.configures(1, JOINT)));
        Actor stubborn = follower(new ConfigInForce(new CommittedLog()));
        stubborn.gets(TICK, FOLLOWER, () -> stubborn.configures(1, JOINT).goesBy(JOINT, 1));
        breaks("S17", () -> stubborn.gets(TICK, FOLLOWER, () -> stubborn.cuts(1)));
    }

    @Test
    @Tag("S17")
    void detectsALeaderAppendingAConfigurationBeforeThePreviousOneIsCommitted() {
        Status leads = status(Role.LEADER, 1, 1, 0);
        Actor hasty = node(new ConfigInForce(new CommittedLog())).is(Role.LEADER, 1, 1, 0);
        hasty.gets(TICK, leads, () -> hasty.configures(1, JOINT).goesBy(JOINT, 1));
        breaks(
                "S17",
                () -> hasty.gets(TICK, leads, () -> hasty.configures(1, NEW).goesBy(NEW, 2)));
        Actor correct = node(new ConfigInForce(new CommittedLog())).is(Role.LEADER, 1, 1, 0);
        correct.gets(TICK, leads, () -> correct.configures(1, JOINT).goesBy(JOINT, 1));
        correct.gets(
                TICK,
                status(Role.LEADER, 1, 1, 1),
                () -> correct.configures(1, NEW).goesBy(NEW, 2));
    }

    @Test
    @Tag("S17")
    void aConfigurationTruncatedAfterARestartDoesNotCountAsASecondPendingChange() {
        Actor node = follower(new ConfigInForce(new CommittedLog()));
        node.gets(TICK, FOLLOWER, () -> node.configures(1, JOINT).goesBy(JOINT, 1));
        node.restarts();
        node.gets(TICK, FOLLOWER, () -> node.cuts(1).configures(2, JOINT).goesBy(JOINT, 1));
        node.is(Role.LEADER, 3, 1, 0).gets(TICK, status(Role.LEADER, 3, 1, 0), () -> {});
        breaks(
                "S17",
                () -> node.gets(
                        TICK,
                        status(Role.LEADER, 3, 1, 0),
                        () -> node.configures(3, NEW).goesBy(NEW, 2)));
    }

    /** Returns a leader of term 2 with one entry each of terms 1 and 2, and the given commit index. */
    private static Actor leader(long commit) {
        return node(new QuorumIntersection()).appends(1, true).appends(2, true).is(Role.LEADER, 2, 1, commit);
    }

    @Test
    @Tag("S18")
    void detectsAVoterChangeThatSkipsOrDeviatesFromItsJointConfiguration() {
        leader(2).configures(2, JOINT).goesBy(JOINT, 3).is(Role.LEADER, 2, 1, 3).configures(2, NEW);
        breaks("S18", () -> leader(2).configures(2, NEW));
        Actor aside = leader(2).configures(2, JOINT).goesBy(JOINT, 3).is(Role.LEADER, 2, 1, 3);
        breaks("S18", () -> aside.configures(2, WITHOUT_1));
    }

    @Test
    @Tag("S18")
    void detectsAMembershipChangeBeforeTheLeaderHasCommittedAnEntryOfItsTerm() {
        breaks("S18", () -> leader(1).configures(2, JOINT));
    }

    @Test
    @Tag("S19")
    void detectsASnapshotWhoseMembershipIsNotTheOneInForceAtItsLastEntry() {
        Checkers checkers = Actor.only(new SnapshotConfig());
        Actor node = new Actor(checkers, 1, 3);
        checkers.applying(node, Actor.config(3, 1, JOINT));
        checkers.applying(node, Actor.config(5, 1, NEW));
        SnapshotMark early = new SnapshotMark(new EntryId(4, 1), JOINT.encode());
        SnapshotMark late = new SnapshotMark(new EntryId(9, 1), NEW.encode());
        SnapshotMark stale = new SnapshotMark(new EntryId(9, 1), JOINT.encode());
        node.goesBy(JOINT, 3).is(Role.FOLLOWER, 1, 2, 5).gets(new Input.SnapshotTaken(early, 0));
        // A snapshot replaces the part of the log that it covers.
        breaks("S19", () -> node.gets(new Input.SnapshotFetched(late)));
        node.goesBy(NEW, 5).is(Role.FOLLOWER, 1, 2, 5).gets(new Input.SnapshotFetched(late));
        breaks("S19", () -> node.gets(new Input.SnapshotTaken(stale, 0)));
        breaks("S19", () -> node.gets(new Input.SnapshotFetched(stale)));
    }

    @Test
    @Tag("S24")
    void detectsANonVoterThatBecomesCandidateOrLeader() {
        for (Role role : List.of(Role.CANDIDATE, Role.LEADER)) {
            Status stands = status(role, 1, 0, 5);
            node(new VotersOnly()).is(Role.FOLLOWER, 1, 2, 5).gets(TICK, stands);
            Actor learner = node(new VotersOnly()).goesBy(WITHOUT_1, 4).is(Role.FOLLOWER, 1, 2, 5);
            breaks("S24", () -> learner.gets(TICK, stands));
            // The node does not know that the change is committed.
            node(new VotersOnly())
                    .goesBy(WITHOUT_1, 6)
                    .is(Role.FOLLOWER, 1, 2, 5)
                    .gets(TICK, stands);
        }
    }

    @Test
    @Tag("E4")
    void detectsTimeoutNowSentToANodeThatHasNotStoredTheWholeLog() {
        List<Actor> nodes = new ArrayList<>();
        Checkers checkers = Actor.only(new TransferToComplete(nodes));
        Actor leader =
                new Actor(checkers, 1, 3).appends(1, true).appends(1, true).is(Role.LEADER, 1, 1, 2);
        Actor complete = new Actor(checkers, 2, 3).appends(1, true).appends(1, true);
        Actor behind = new Actor(checkers, 3, 3).appends(1, true).appends(1, false);
        nodes.addAll(List.of(leader, complete, behind));
        leader.says(new Message.TimeoutNow(GROUP, 1, 2, 1, new EntryId(2, 1)));
        breaks("E4", () -> leader.says(new Message.TimeoutNow(GROUP, 1, 3, 1, new EntryId(2, 1))));
        // A later term alone does not exempt the target.
        nodes.set(2, new Actor(checkers, 3, 3).appends(1, true).saves(2, 0, true));
        breaks("E4", () -> leader.says(new Message.TimeoutNow(GROUP, 1, 3, 1, new EntryId(2, 1))));
        complete.saves(2, 0, true).cuts(2).appends(2, true);
        leader.says(new Message.TimeoutNow(GROUP, 1, 2, 1, new EntryId(2, 1)));
    }

    /** Returns the status of a leader with the given transfer target, or 0 for none. */
    private static Status handing(long successor) {
        return new Status(
                Role.LEADER, 1, 1, 0, 0, 0, 0, 0, 0, OLD, 0, OLD, 0, successor, Status.Backlog.NONE, List.of());
    }

    @Test
    @Tag("E5")
    void detectsALeadershipTransferThatOutlastsAnElectionTimeout() {
        Actor correct = node(new TransferEnds()).gets(new Input.Tick(10), handing(2));
        correct.gets(new Input.Tick(10 + ELECTION), handing(2)).gets(new Input.Tick(11 + ELECTION), handing(0));
        Actor stuck = node(new TransferEnds()).gets(new Input.Tick(10), handing(2));
        breaks("E5", () -> stuck.gets(new Input.Tick(11 + ELECTION), handing(2)));
    }

    private static void wins(Membership committed, Membership known, long index) {
        Checkers checkers = Actor.only(new RemovedNeverWins());
        Actor node = new Actor(checkers, 1, 3).goesBy(known, index).is(Role.CANDIDATE, 1, 0, 5);
        checkers.applying(node, Actor.config(4, 1, committed));
        node.gets(TICK, status(Role.LEADER, 1, 1, 5));
    }

    @Test
    @Tag("E7")
    void detectsANodeThatIsElectedAfterItsRemovalWasCommitted() {
        wins(NEW, NEW, 4);
        wins(WITHOUT_1, OLD, 6);
        breaks("E7", () -> wins(WITHOUT_1, WITHOUT_1, 4));
        breaks("E7", () -> wins(WITHOUT_1, OLD, 0));
    }

    private static void campaigns(Actor node) {
        node.gets(TICK, status(Role.CANDIDATE, 2, 0, 5), () -> node.saves(2, 1, true));
    }

    @Test
    @Tag("E8")
    void detectsANodeThatStartsAnElectionAfterItsRemovalWasCommitted() {
        campaigns(node(new CampaignByNewestConfig()).is(Role.FOLLOWER, 1, 2, 5));
        campaigns(node(new CampaignByNewestConfig()).goesBy(WITHOUT_1, 6).is(Role.FOLLOWER, 1, 2, 5));
        Actor removed = node(new CampaignByNewestConfig()).goesBy(WITHOUT_1, 4).is(Role.FOLLOWER, 1, 2, 5);
        breaks("E8", () -> campaigns(removed));
    }

    @Test
    @Tag("L6")
    void aMembershipChangeCountsAsCompleteOnlyOnceJointConsensusHasEnded() {
        Actor node = node(new VotersOnly()).goesBy(JOINT, 1).is(Role.FOLLOWER, 1, 2, 1);
        JointLeft left = new JointLeft(List.of(List.of(node)));
        assertFalse(left.reached());
        node.goesBy(NEW, 2).is(Role.FOLLOWER, 1, 2, 2);
        assertTrue(left.reached());
    }

    @Test
    @Tag("L8")
    void aWipedNodeCountsAsRecoveredOnlyOnceAllNodesListItAsAVoter() {
        Checkers none = new Checkers(List.of());
        Actor lost = new Actor(none, 1, 3);
        Actor other = new Actor(none, 2, 3).goesBy(WITHOUT_1, 4).is(Role.FOLLOWER, 1, 2, 4);
        VotesRestored good = new VotesRestored(List.of(List.of(lost, other)));
        assertFalse(good.reached());
        other.goesBy(OLD, 5).is(Role.FOLLOWER, 1, 2, 5);
        assertTrue(good.reached());
    }
}
