package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Status;

/**
 * S13: the log begins no later than behind the snapshot, snapshot and applied are at most commit, commit at most the
 * last index; and what is applied is durable, in the log or in a snapshot.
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
                    node.name() + " says " + now + ", its log ends at "
                            + journal.issued().last() + " and is durable up to "
                            + journal.durable().last());
        }
    }
}
