package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;

/**
 * Checks S9: a follower's commit index never exceeds the one announced by the leader of its term. Nor does it exceed
 * the highest index that an append or snapshot of that term has shown to match the leader's log. Entries covered by a
 * fetched snapshot count as committed under any leader.
 */
final class FollowerCommit extends Checker {
    private static final class Told {
        private long term;
        private long commit;
        private long verified;

        void enter(long newTerm) {
            if (newTerm != term) {
                term = newTerm;
                commit = 0;
                verified = 0;
            }
        }
    }

    private final PerNode<Told> nodes = new PerNode<>(Told::new);

    @Override
    public String id() {
        return "S9";
    }

    private Told of(NodeView node) {
        return nodes.of(node);
    }

    @Override
    public void started(NodeView node) {
        nodes.reset(node);
    }

    @Override
    @Only({Message.Append.class, Message.Heartbeat.class, Message.SnapshotOffer.class})
    public void receiving(NodeView node, Message message) {
        if (message.term() < node.status().term()) {
            return;
        }
        Told told = of(node);
        if (message instanceof Message.Append append) {
            told.enter(message.term());
            told.commit = Math.max(told.commit, append.commit());
        } else if (message instanceof Message.Heartbeat beat) {
            told.enter(message.term());
            told.commit = Math.max(told.commit, beat.commit());
        } else if (message instanceof Message.SnapshotOffer offer) {
            told.enter(message.term());
            told.commit = Math.max(told.commit, offer.mark().last().index());
            if (node.journal().issued().termAt(offer.mark().last().index())
                    == offer.mark().last().term()) {
                told.verified = Math.max(told.verified, offer.mark().last().index());
            }
        }
    }

    @Override
    @Only(Message.Append.class)
    public void stepped(NodeView node) {
        if (node.given() instanceof Input.Received(Message.Append append)
                && append.term() >= node.before().term()) {
            Ledger log = node.journal().issued();
            long match = append.prev().index() + append.entries().size();
            long lastTerm = append.entries().isEmpty()
                    ? append.prev().term()
                    : append.entries().getLast().term();
            boolean equal = log.termAt(append.prev().index()) == append.prev().term() && log.termAt(match) == lastTerm;
            if (equal) {
                Told told = of(node);
                told.verified = Math.max(told.verified, match);
            }
        }
    }

    @Override
    public void committed(NodeView node) {
        long commit = node.status().commit();
        boolean covered = node.given() instanceof Input.SnapshotFetched fetched
                && commit <= fetched.mark().last().index();
        Told told = of(node);
        if (!covered
                && !node.led()
                && (told.term != node.status().term() || commit > Math.min(told.commit, told.verified))) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " follows in term " + node.status().term() + " and commits " + commit
                            + ", but in term " + told.term + " the leader announced commit " + told.commit
                            + " and its log is verified up to " + told.verified);
        }
    }
}
