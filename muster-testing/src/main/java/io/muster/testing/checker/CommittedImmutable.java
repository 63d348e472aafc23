package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;

/** Checks S6: all nodes that report an index as committed hold the same entry at it. */
final class CommittedImmutable extends Checker {
    private final CommittedLog committed;

    CommittedImmutable(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    public String id() {
        return "S6";
    }

    @Override
    public void turned(NodeView node) {
        if (node.status().role() == Role.LEADER) {
            committed(node);
        }
    }

    @Override
    public void committed(NodeView node) {
        long commit = node.status().commit();
        Ledger log = node.journal().issued();
        long common = Math.min(commit, committed.log().last());
        if (commit > log.last() || !log.agrees(committed.log(), common)) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " reports commit " + commit + " with " + log.idAt(Math.min(common, log.last()))
                            + " in its log, but " + committed.log().idAt(common) + " is committed there");
        }
        committed.extend(log, commit, node.led() ? node.status().term() : 0);
    }
}
