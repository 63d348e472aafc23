package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Status;

/**
 * Checks S13: the log starts no later than directly after the snapshot, the snapshot and applied indexes do not exceed
 * the commit index, and the commit index does not exceed the last index. Every applied entry is durable in the log or
 * in a snapshot.
 */
final class Ordering extends Checker {
    @Override
    public String id() {
        return "S13";
    }

    @Override
    public void stepped(NodeView node) {
        Status now = node.status();
        Journal journal = node.journal();
        long durable = Math.max(journal.durable().last(), now.snapshot());
        if (now.applied() > now.commit()
                || now.snapshot() > now.commit()
                || journal.issued().base() > now.snapshot()
                || now.commit() > now.last()
                || now.last() != journal.issued().last()
                || now.applied() > durable
                || now.durable() > durable) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " reports " + now + ", its log ends at "
                            + journal.issued().last() + " and is durable up to "
                            + journal.durable().last());
        }
    }
}
