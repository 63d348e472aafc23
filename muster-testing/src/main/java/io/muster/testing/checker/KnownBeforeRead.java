package io.muster.testing.checker;

import io.muster.Consistency;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;

/**
 * Checks RD6: after a restart, a node serves no read stronger than LOCAL until it has learned the current commit index.
 * A leader's reply to a request of an earlier incarnation does not count; a committed entry of the node's own term
 * does.
 */
final class KnownBeforeRead extends Checker {
    /** Questions of one life, whose numbers are close together, and the highest index that answered one of them. */
    private static final class Life {
        private boolean asked;
        private long first;
        private long last;
        private long known = -1;
    }

    private final PerNode<Life> lives = new PerNode<>(Life::new);

    @Override
    public String id() {
        return "RD6";
    }

    @Override
    public void started(NodeView node) {
        lives.reset(node);
    }

    @Override
    @Only(Input.ReadAsked.class)
    public void stepping(NodeView node, Input input) {
        if (input instanceof Input.ReadAsked asked) {
            Life life = lives.of(node);
            // by their difference: the first number is drawn, and may be one of the largest
            life.first = life.asked && asked.read() - life.first > 0 ? life.first : asked.read();
            life.last = life.asked && asked.read() - life.last < 0 ? life.last : asked.read();
            life.asked = true;
        }
    }

    @Override
    public void answering(NodeView node, long read, long index) {
        Life life = lives.of(node);
        if (life.asked && read - life.first >= 0 && read - life.last <= 0) {
            life.known = Math.max(life.known, index);
        }
    }

    @Override
    public void reading(NodeView node, long index, long applied) {
        if (lives.of(node).known < index) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " runs reads at index " + index + ", but since its start it has learned of index "
                            + lives.of(node).known + " only");
        }
    }

    @Override
    public void known(NodeView node, Consistency level) {
        boolean leads = node.status().role() == Role.LEADER
                && node.journal().issued().termAt(node.status().commit())
                        == node.status().term();
        if (level != Consistency.LOCAL && !leads && lives.of(node).known < 0) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " reads at level " + level + ", but has learned no commit index since its start");
        }
    }
}
