package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Write;

/** Checks S14: an entry that is committed on any node is never truncated. */
final class NoTruncateCommitted extends Checker {
    private final CommittedLog committed;

    NoTruncateCommitted(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    public String id() {
        return "S14";
    }

    @Override
    @Only(Write.TruncateSuffix.class)
    public void writing(NodeView node, Write write) {
        if (!(write instanceof Write.TruncateSuffix truncate)) {
            return;
        }
        Ledger log = node.journal().issued();
        boolean here = truncate.from() <= node.status().commit();
        boolean anywhere = committed.log().agrees(log, truncate.from());
        if (here || anywhere) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " truncates its log from " + truncate.from() + " in term " + truncate.term()
                            + ", but "
                            + log.idAt(truncate.from()) + " is committed; own commit "
                            + node.status().commit()
                            + ", cluster " + committed.last());
        }
    }
}
