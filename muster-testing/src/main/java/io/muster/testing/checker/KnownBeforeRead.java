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
    /**
     * The reads of one node since its last start: the range of their ids, and the highest read index granted to any of
     * them.
     */
    private static final class Incarnation {
        private boolean asked;
        private long first;
        private long last;
        private long known = -1;
    }

    private final PerNode<Incarnation> incarnations = new PerNode<>(Incarnation::new);

    @Override
    public String id() {
        return "RD6";
    }

    @Override
    public void started(NodeView node) {
        incarnations.reset(node);
    }

    @Override
    @Only(Input.ReadAsked.class)
    public void stepping(NodeView node, Input input) {
        if (input instanceof Input.ReadAsked asked) {
            Incarnation incarnation = incarnations.of(node);
            // Compare by difference: ids start at a random value and may overflow.
            incarnation.first =
                    incarnation.asked && asked.read() - incarnation.first > 0 ? incarnation.first : asked.read();
            incarnation.last =
                    incarnation.asked && asked.read() - incarnation.last < 0 ? incarnation.last : asked.read();
            incarnation.asked = true;
        }
    }

    @Override
    public void answering(NodeView node, long read, long index) {
        Incarnation incarnation = incarnations.of(node);
        if (incarnation.asked && read - incarnation.first >= 0 && read - incarnation.last <= 0) {
            incarnation.known = Math.max(incarnation.known, index);
        }
    }

    @Override
    public void reading(NodeView node, long index, long applied) {
        if (incarnations.of(node).known < index) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " runs reads at index " + index + ", but since its start it has learned of index "
                            + incarnations.of(node).known + " only");
        }
    }

    @Override
    public void known(NodeView node, Consistency level) {
        boolean leads = node.status().role() == Role.LEADER
                && node.journal().issued().termAt(node.status().commit())
                        == node.status().term();
        if (level != Consistency.LOCAL && !leads && incarnations.of(node).known < 0) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " reads at level " + level + ", but has learned no commit index since its start");
        }
    }
}
