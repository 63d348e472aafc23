package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;

/** Checks S8: a leader commits only entries of its own term by counting replicas. */
final class CommitRule extends Checker {
    @Override
    public String id() {
        return "S8";
    }

    @Override
    public void committed(NodeView node) {
        long commit = node.status().commit();
        if (commit <= node.before().commit() || !node.led() || node.before().role() != Role.LEADER) {
            return;
        }
        long term = node.journal().issued().termAt(commit);
        if (term != node.status().term()) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " leads term " + node.status().term() + " and commits by counting "
                            + node.journal().issued().idAt(commit));
        }
    }
}
