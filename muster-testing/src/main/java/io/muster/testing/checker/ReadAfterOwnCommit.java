package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Role;

/**
 * Checks RD1: a leader serves no read index until it has committed an entry of its own term. The entry at a valid read
 * index therefore has the leader's term.
 */
final class ReadAfterOwnCommit extends Checker {
    @Override
    public String id() {
        return "RD1";
    }

    @Override
    public void answering(NodeView node, long read, long index) {
        if (node.status().role() == Role.LEADER) {
            check(node, index);
        }
    }

    @Override
    @Only(Message.ReadIndexReply.class)
    public void sending(NodeView node, Message message) {
        // A former leader may have truncated its entries before its last reply is sent.
        if (message instanceof Message.ReadIndexReply reply
                && reply.granted()
                && node.status().role() == Role.LEADER
                && node.status().term() == reply.term()) {
            check(node, reply.index());
        }
    }

    private void check(NodeView leader, long index) {
        long term = leader.journal().issued().termAt(index);
        if (term != leader.status().term()) {
            throw new InvariantViolation(
                    id(),
                    leader.name() + " leads term " + leader.status().term() + " and gives read index " + index
                            + ", which is of term " + term);
        }
    }
}
