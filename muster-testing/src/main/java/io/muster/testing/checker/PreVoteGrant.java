package io.muster.testing.checker;

import io.muster.raft.EntryId;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Role;
import io.muster.raft.Status;

/**
 * Checks E2: a pre-vote is granted only for a term above the voter's own, to an up-to-date log, and after an election
 * timeout without leader contact. A broken connection to the leader ends the contact immediately.
 */
final class PreVoteGrant extends Checker {
    private static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * What the checker has seen of one voter since the voter last started: its last contact with a leader, and which
     * pre-vote requests it was allowed to grant.
     */
    private static final class Voter {
        // Whether this voter was allowed to grant each recent pre-vote request, keyed by candidate and election round.
        // The network can deliver a request twice. The value is true if a grant was allowed at any of the deliveries.
        private final Recent<Boolean> grantable = new Recent<>();
        private long now;
        private long contact = NEVER;
        private long contactTerm;
        private long leader;
    }

    private final PerNode<Voter> voters = new PerNode<>(Voter::new);

    @Override
    public String id() {
        return "E2";
    }

    @Override
    public void started(NodeView node) {
        voters.reset(node);
    }

    private Voter of(NodeView node) {
        return voters.of(node);
    }

    @Override
    @Only({Input.Tick.class, Input.PeerUnreachable.class})
    public void stepping(NodeView node, Input input) {
        if (input instanceof Input.Tick tick) {
            of(node).now = tick.now();
        } else if (input instanceof Input.PeerUnreachable broken && of(node).leader == broken.peer()) {
            of(node).contact = NEVER;
        }
    }

    @Override
    @Only({Message.Append.class, Message.Heartbeat.class, Message.Vote.class})
    public void receiving(NodeView node, Message message) {
        if (message instanceof Message.Append || message instanceof Message.Heartbeat) {
            if (message.term() >= node.status().term()) {
                Voter voter = of(node);
                voter.contact = voter.now;
                voter.contactTerm = message.term();
                voter.leader = message.from();
            }
        } else if (message instanceof Message.Vote vote && vote.pre()) {
            of(node).grantable.merge(key(vote.from(), vote.round()), grantable(node, vote), Boolean::logicalOr);
        }
    }

    private boolean grantable(NodeView node, Message.Vote vote) {
        Status status = node.status();
        Voter voter = of(node);
        Ledger log = node.journal().issued();
        EntryId last = log.idAt(log.last());
        boolean upToDate = vote.last().term() != last.term()
                ? vote.last().term() > last.term()
                : vote.last().index() >= last.index();
        boolean led = status.role() == Role.LEADER
                || (voter.contactTerm == status.term()
                        && voter.now - voter.contact < node.config().timing().electionTicks());
        return vote.term() + 1 > status.term() && upToDate && !led;
    }

    private static long key(long candidate, long round) {
        return candidate * 31 ^ round;
    }

    @Override
    @Only(Message.VoteReply.class)
    public void sending(NodeView node, Message message) {
        if (message instanceof Message.VoteReply reply && reply.pre() && reply.granted()) {
            Boolean right = of(node).grantable.get(key(reply.to(), reply.round()));
            if (right == null || !right) {
                Voter voter = of(node);
                throw new InvariantViolation(
                        id(),
                        node.name() + " grants " + reply + ", but "
                                + (right == null
                                        ? "was not asked"
                                        : "its term, its log or its leader contact at tick " + voter.contact
                                                + ", forbade it; now tick " + voter.now + ", "
                                                + node.status()));
            }
        }
    }
}
