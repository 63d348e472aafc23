package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Status;
import io.muster.raft.Write;

/**
 * Checks S23: no timer, I/O completion, reply or apply result of an earlier incarnation, term or stream changes state.
 * A replica receives only the ticks, write reports and apply reports of its current incarnation. A message of a lower
 * term changes nothing, except that a candidate may be informed of the newer term.
 */
final class NoStaleEffect extends Checker {
    /**
     * What the checker has seen of one replica since the replica last started: its latest clock tick, and the last log
     * index that it passed to its state machine.
     */
    private static final class Incarnation {
        private long tick = Long.MIN_VALUE;
        private long handed;
    }

    private final PerNode<Incarnation> incarnations = new PerNode<>(Incarnation::new);

    @Override
    public String id() {
        return "S23";
    }

    @Override
    public void started(NodeView node) {
        incarnations.reset(node);
    }

    @Override
    public void applying(NodeView node, Entry entry) {
        incarnations.of(node).handed = entry.index();
    }

    @Override
    @Only({Input.Tick.class, Input.Persisted.class, Input.Applied.class, Input.SnapshotTaken.class})
    public void stepping(NodeView node, Input input) {
        boolean present = switch (input) {
            case Input.Tick tick -> ticks(incarnations.of(node), tick.now());
            case Input.Persisted persisted -> node.journal().holds(persisted.sequence());
            case Input.Applied applied ->
                applied.index()
                        <= Math.max(incarnations.of(node).handed, node.status().snapshot());
            case Input.SnapshotTaken taken ->
                taken.mark().last().index() <= node.status().applied();
            case Input.SnapshotFetched _ -> true;
            case Input.MembershipAsked _ -> true;
            case Input.TransferAsked _ -> true;
            case Input.Received _ -> true;
            case Input.Proposed _ -> true;
            case Input.ReadAsked _ -> true;
            case Input.Fetched _ -> true;
            case Input.PeerUnreachable _ -> true;
            case Input.PeerReachable _ -> true;
            case Input.PeerSilent _ -> true;
            case Input.StoodStill _ -> true;
            case Input.PauseAnnounced _ -> true;
            case Input.Disowned _ -> true;
        };
        if (!present) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " received " + input + ", which is not from its current incarnation: "
                            + node.status());
        }
    }

    private static boolean ticks(Incarnation incarnation, long now) {
        boolean forward = now >= incarnation.tick;
        incarnation.tick = now;
        return forward;
    }

    /** Returns whether the input of the current step is a message from an earlier term than the replica's. */
    private static boolean isFromEarlierTerm(NodeView node, Status before) {
        return node.given() instanceof Input.Received(Message message)
                && message.term() < before.term()
                && !(message instanceof Message.Vote)
                && !(message instanceof Message.VoteReply reply && reply.pre());
    }

    @Override
    public void writing(NodeView node, Write write) {
        if (isFromEarlierTerm(node, node.status())) {
            throw new InvariantViolation(
                    id(), node.name() + " issues " + write + " in response to the stale " + node.given());
        }
    }

    @Override
    @Only(Message.class)
    public void stepped(NodeView node) {
        if (isFromEarlierTerm(node, node.before()) && !same(node.before(), node.status())) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " went from " + node.before() + " to " + node.status() + " in response to the stale "
                            + node.given());
        }
    }

    /**
     * Returns whether two statuses show the same Raft state. Pending outgoing messages are not compared, because a
     * replica may answer a stale message by reporting its current term.
     */
    private static boolean same(Status a, Status b) {
        return a.role() == b.role()
                && a.term() == b.term()
                && a.leader() == b.leader()
                && a.commit() == b.commit()
                && a.last() == b.last()
                && a.durable() == b.durable()
                && a.leaderCommit() == b.leaderCommit()
                && a.quorumContact() == b.quorumContact()
                && a.peers().equals(b.peers());
    }
}
