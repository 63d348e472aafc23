package io.muster.testing.checker;

import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Message;
import io.muster.raft.Write;

/**
 * Checks S21: a message for another group or node changes nothing. The handshake already excludes other clusters and
 * earlier incarnations. A message from a non-member is processed, because the sender may be a member according to a
 * newer log.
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
            throw new InvariantViolation(id(), node.name() + " issues " + write + " in response to " + node.given());
        }
    }

    @Override
    @Only(Message.class)
    public void stepped(NodeView node) {
        if (foreign(node) && !node.before().equals(node.status())) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " went from " + node.before() + " to " + node.status() + " in response to "
                            + node.given());
        }
    }
}
