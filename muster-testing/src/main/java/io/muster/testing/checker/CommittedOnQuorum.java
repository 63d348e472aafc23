package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.quorum.Electorate;
import java.util.List;

/**
 * Checks S7: when a leader advances its commit index, a majority of the voters holds that entry on disk. During joint
 * consensus, a majority of both sets does.
 */
final class CommittedOnQuorum extends Checker {
    private final List<? extends NodeView> nodes;

    CommittedOnQuorum(List<? extends NodeView> nodes) {
        this.nodes = nodes;
    }

    @Override
    public String id() {
        return "S7";
    }

    @Override
    public void committed(NodeView node) {
        long commit = node.status().commit();
        if (commit <= node.before().commit() || !node.led()) {
            return;
        }
        Ledger log = node.journal().issued();
        // A configuration that this step appended did not take part in the commit.
        Electorate electorate = node.before().membership().electorate();
        if (!electorate.decidedBy(voter -> holds(voter, log, commit))) {
            StringBuilder facts = new StringBuilder();
            for (NodeView each : nodes) {
                Ledger disk = each.journal().durable();
                facts.append(' ').append(each.name()).append(" up to ").append(disk.idAt(disk.last()));
            }
            throw new InvariantViolation(
                    id(),
                    node.name() + " leads term " + node.status().term() + " and commits " + log.idAt(commit)
                            + ", which no majority of " + electorate + " holds durably:" + facts);
        }
    }

    private boolean holds(long voter, Ledger log, long commit) {
        for (NodeView each : nodes) {
            if (each.key() == voter) {
                return each.journal().held(log, commit);
            }
        }
        return false;
    }
}
