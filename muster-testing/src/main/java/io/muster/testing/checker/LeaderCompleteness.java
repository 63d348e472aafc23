package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;

/** Checks S4: a new leader holds every entry committed in an earlier term. */
final class LeaderCompleteness extends Checker {
    private final CommittedLog committed;

    LeaderCompleteness(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    public String id() {
        return "S4";
    }

    @Override
    public void turned(NodeView node) {
        long term = node.status().term();
        boolean elected = node.status().role() == Role.LEADER
                && !(node.before().role() == Role.LEADER && node.before().term() == term);
        if (!elected) {
            return;
        }
        long index = committed.committedBefore(term);
        Ledger log = node.journal().issued();
        if (!log.agrees(committed.log(), index)) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " became leader of term " + term + " with a log up to " + log.idAt(log.last())
                            + " and lacks the entry " + committed.log().idAt(index) + " committed before");
        }
    }
}
