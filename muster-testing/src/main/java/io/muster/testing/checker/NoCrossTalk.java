package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Write;

/**
 * S21: a message of another group or for another node changes nothing. Clusters and former lives of a node are kept
 * apart before there is a message, by the handshake. One from a node that is no member counts: it may be one by a log
 * that is newer than the receiver's.
 */
final class NoCrossTalk extends Checker {
    @Override
    public String id() {
        return "S21";
    }

    private static boolean foreign(NodeView node) {
        return node.given() instanceof Input.Received(Message message)
                && (message.group() != node.config().group()
                        || message.to() != node.key()
                        || message.from() == node.key());
    }

    @Override
    public void writing(NodeView node, Write write) {
        if (foreign(node)) {
            throw new InvariantViolation(id(), node.name() + " asks for " + write + " by " + node.given());
        }
    }

    @Override
    @Only(Message.class)
    public void stepped(NodeView node) {
        if (foreign(node) && !node.before().equals(node.status())) {
            throw new InvariantViolation(
                    id(), node.name() + " went from " + node.before() + " to " + node.status() + " by " + node.given());
        }
    }
}
