package io.muster.testing.checker;

import static io.muster.testing.checker.Actor.GROUP;
import static io.muster.testing.checker.Actor.breaks;
import static io.muster.testing.checker.Actor.only;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.Membership;
import io.muster.raft.Message;
import io.muster.raft.Payload;
import io.muster.raft.Role;
import io.muster.raft.Status;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the checkers S1 to S16, each with a legal case and a minimal violation. */
class SafetyCheckersTest {
    private static final Input TICK = new Input.Tick(1);

    private final CommittedLog committed = new CommittedLog();

    private static Status state(Role role, long term, long commit, long last, Status.PeerStatus... peers) {
        return new Status(
                role,
                term,
                role == Role.LEADER ? 1 : 0,
                commit,
                commit,
                last,
                last,
                commit,
                0,
                Membership.NONE,
                0,
                Membership.NONE,
                0,
                0,
                Status.Backlog.NONE,
                List.of(peers));
    }

    private static Status.PeerStatus peer(long match, long next) {
        return new Status.PeerStatus(2, match, next, 0, 0, false);
    }

    private static Entry entry(long index, long term, String text) {
        return new Entry(
                index, term, EntryKind.COMMAND, Payload.wrap(text.getBytes(java.nio.charset.StandardCharsets.UTF_8)));
    }

    /** Adds three nodes that report to the checker to the list. */
    private static List<Actor> three(List<Actor> nodes, Checker checker) {
        Checkers checkers = only(checker);
        for (int key = 1; key <= 3; key++) {
            nodes.add(new Actor(checkers, key, 3));
        }
        return nodes;
    }

    @Test
    void detectsTwoLeadersInOneTerm() {
        List<Actor> nodes = three(new ArrayList<>(), new ElectionSafety());
        nodes.get(0).gets(TICK, state(Role.LEADER, 1, 0, 0));
        nodes.get(1).gets(TICK, state(Role.LEADER, 2, 0, 0));
        breaks("S1", () -> nodes.get(2).gets(TICK, state(Role.LEADER, 2, 0, 0)));
    }

    @Test
    void detectsALeaderTruncatingItsOwnLog() {
        Actor node =
                new Actor(only(new LeaderAppendOnly()), 1, 3).appends(1, true).appends(1, true);
        node.is(Role.FOLLOWER, 2, 2, 0).cuts(2);
        node.is(Role.LEADER, 3, 1, 0);
        breaks("S2", () -> node.cuts(1));
    }

    @Test
    void detectsLogsThatShareAnEntryButDifferBeforeIt() {
        List<Actor> nodes = three(new ArrayList<>(), new LogMatching());
        for (Actor node : nodes.subList(0, 2)) {
            node.gets(
                    TICK,
                    state(Role.FOLLOWER, 2, 0, 2),
                    () -> node.appends(1, true).appends(2, true));
        }
        Actor other = nodes.get(2);
        breaks(
                "S3",
                () -> other.gets(
                        TICK,
                        state(Role.FOLLOWER, 2, 0, 2),
                        () -> other.appends(2, true).appends(2, true)));
    }

    @Test
    void detectsANewLeaderThatLacksACommittedEntry() {
        List<Actor> nodes = three(new ArrayList<>(), new LeaderCompleteness(committed));
        nodes.get(0).appends(1, true);
        committed.extend(nodes.get(0).journal().issued(), 1, 1);
        nodes.get(0).gets(TICK, state(Role.LEADER, 2, 0, 1));
        breaks("S4", () -> nodes.get(1).gets(TICK, state(Role.LEADER, 3, 0, 0)));
    }

    @Test
    void detectsANodeThatSkipsAnEntryOrAppliesADifferentOneThanOtherNodes() {
        List<Actor> nodes = three(new ArrayList<>(), new StateMachineSafety());
        Checkers checkers = only(new StateMachineSafety());
        checkers.applying(nodes.get(0), entry(1, 1, "a"));
        checkers.applying(nodes.get(1), entry(1, 1, "a"));
        breaks("S5", () -> checkers.applying(nodes.get(1), entry(3, 1, "c")));
        breaks("S5", () -> checkers.applying(nodes.get(2), entry(1, 1, "b")));
    }

    @Test
    void detectsNodesCommittingDifferentEntriesAtTheSameIndex() {
        List<Actor> nodes = three(new ArrayList<>(), new CommittedImmutable(committed));
        nodes.get(0).appends(1, true).gets(TICK, state(Role.FOLLOWER, 1, 1, 1));
        nodes.get(1).appends(1, true).gets(TICK, state(Role.FOLLOWER, 1, 1, 1));
        nodes.get(2).appends(2, true);
        breaks("S6", () -> nodes.get(2).gets(TICK, state(Role.FOLLOWER, 2, 1, 1)));
    }

    @Test
    void detectsALeaderCommittingAnEntryThatIsNotDurableOnAMajority() {
        List<Actor> nodes = new ArrayList<>();
        three(nodes, new CommittedOnQuorum(nodes));
        Actor leader = nodes.get(0).is(Role.LEADER, 1, 1, 0).appends(1, true);
        nodes.get(1).appends(1, false);
        breaks("S7", () -> leader.gets(TICK, state(Role.LEADER, 1, 1, 1)));
        nodes.get(1).saves(1, 1, true);
        leader.is(Role.LEADER, 1, 1, 0).gets(TICK, state(Role.LEADER, 1, 1, 1));
    }

    @Test
    void detectsALeaderCommittingAnEntryOfAnEarlierTermByCountingReplicas() {
        Actor leader = new Actor(only(new CommitRule()), 1, 3).appends(1, true);
        leader.is(Role.LEADER, 2, 1, 0);
        breaks("S8", () -> leader.gets(TICK, state(Role.LEADER, 2, 1, 1)));
        leader.is(Role.LEADER, 2, 1, 0).appends(2, true).gets(TICK, state(Role.LEADER, 2, 2, 2));
    }

    @Test
    void detectsAFollowerCommittingAnEntryThatItHasNotMatchedWithItsLeader() {
        List<Actor> nodes = three(new ArrayList<>(), new FollowerCommit());
        Message beat = new Message.Heartbeat(GROUP, 1, 2, 1, 1, 1, 0, false, false);
        Actor compared = nodes.get(1).is(Role.FOLLOWER, 1, 1, 0);
        Message append = new Message.Append(
                GROUP, 1, 2, 1, 1, EntryId.ZERO, 0, List.of(new Entry(1, 1, EntryKind.NOOP, Payload.EMPTY)));
        compared.gets(new Input.Received(append), state(Role.FOLLOWER, 1, 0, 1), () -> compared.appends(1, true));
        compared.gets(beat, state(Role.FOLLOWER, 1, 1, 1));
        Actor other = nodes.get(2).is(Role.FOLLOWER, 1, 1, 0).appends(1, true);
        breaks("S9", () -> other.gets(beat, state(Role.FOLLOWER, 1, 1, 1)));
    }

    @Test
    void detectsAFollowerAcknowledgingAnEntryThatIsNotDurable() {
        Actor node = new Actor(only(new AckDurable()), 2, 3).is(Role.FOLLOWER, 1, 1, 0);
        Message append = new Message.Append(
                GROUP, 1, 2, 1, 1, EntryId.ZERO, 0, List.of(new Entry(1, 1, EntryKind.NOOP, Payload.EMPTY)));
        node.gets(new Input.Received(append), state(Role.FOLLOWER, 1, 0, 1), () -> node.appends(1, false));
        Message reply = new Message.AppendReply(GROUP, 2, 1, 1, 1, true, 1, EntryId.ZERO);
        breaks("S10", () -> node.says(reply));
        node.saves(1, 1, true).says(reply);
    }

    @Test
    void detectsAVoteThatIsSentBeforeItIsDurable() {
        Actor node = new Actor(only(new VoteDurable()), 2, 3).saves(3, 1, false);
        Message vote = new Message.VoteReply(GROUP, 2, 1, 3, false, 1, true);
        breaks("S11", () -> node.says(vote));
        node.saves(3, 1, true).says(vote);
    }

    @Test
    void detectsAChangedVoteWithinATermOrADecreasingCommitIndex() {
        Actor node = new Actor(only(new Monotonic()), 1, 3).saves(2, 1, true);
        breaks("S12", () -> node.saves(2, 3, true));
        node.is(Role.FOLLOWER, 2, 1, 3).gets(TICK, state(Role.FOLLOWER, 2, 4, 4));
        breaks("S12", () -> node.gets(TICK, state(Role.FOLLOWER, 2, 3, 4)));
    }

    @Test
    void detectsACommitIndexBeyondTheEndOfTheNodesLog() {
        Actor node = new Actor(only(new Ordering()), 1, 3).appends(1, true);
        node.gets(TICK, state(Role.FOLLOWER, 1, 1, 1));
        breaks("S13", () -> node.gets(TICK, state(Role.FOLLOWER, 1, 2, 1)));
    }

    @Test
    void detectsANodeTruncatingACommittedEntry() {
        List<Actor> nodes = three(new ArrayList<>(), new NoTruncateCommitted(committed));
        nodes.get(0).appends(1, true);
        committed.extend(nodes.get(0).journal().issued(), 1, 1);
        nodes.get(1).appends(2, true).cuts(1);
        nodes.get(2).appends(1, true);
        breaks("S14", () -> nodes.get(2).cuts(1));
    }

    @Test
    void detectsAMatchIndexThatCoversAnEntryTheFollowerLacks() {
        List<Actor> nodes = new ArrayList<>();
        three(nodes, new MatchIndexTrue(nodes));
        Actor leader = nodes.get(0).appends(1, true);
        breaks("S15", () -> leader.gets(TICK, state(Role.LEADER, 1, 0, 1, peer(1, 2))));
        nodes.get(1).appends(1, true);
        leader.is(Role.LEADER, 1, 1, 0).gets(TICK, state(Role.LEADER, 1, 0, 1, peer(1, 2)));
    }

    @Test
    void detectsANextIndexThatIsNotAboveTheMatchIndex() {
        Actor leader = new Actor(only(new NextAboveMatch()), 1, 3);
        leader.gets(TICK, state(Role.LEADER, 1, 0, 1, peer(1, 2)));
        breaks("S16", () -> leader.gets(TICK, state(Role.LEADER, 1, 0, 1, peer(1, 1))));
    }
}
