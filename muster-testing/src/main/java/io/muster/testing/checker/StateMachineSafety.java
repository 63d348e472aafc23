package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.InvariantViolation;
import io.muster.raft.SnapshotMark;

/** Checks S5: every node applies the same entry at an index, and skips only indexes that a snapshot covers. */
final class StateMachineSafety extends Checker {
    private final Ledger applied;
    private final PerNode<long[]> positions = new PerNode<>(() -> new long[1]);

    StateMachineSafety() {
        this(new Ledger());
    }

    /** Creates a checker that treats the entries of {@code history} as already applied, as after disaster recovery. */
    StateMachineSafety(Ledger history) {
        applied = history.copy();
    }

    @Override
    public String id() {
        return "S5";
    }

    @Override
    public void started(NodeView node) {
        positions.reset(node);
        positions.of(node)[0] = node.status().snapshot();
    }

    @Override
    public void restoring(NodeView node, SnapshotMark mark) {
        long index = mark.last().index();
        if (index <= positions.of(node)[0]
                || applied.termAt(index) != mark.last().term()) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " restores a snapshot of " + mark.last() + " after index "
                            + positions.of(node)[0] + "; the highest entry applied on any node is "
                            + applied.idAt(applied.last()));
        }
        positions.of(node)[0] = index;
    }

    @Override
    public void applying(NodeView node, Entry entry) {
        long[] position = positions.of(node);
        long before = position[0];
        if (entry.index() != before + 1) {
            throw new InvariantViolation(id(), node.name() + " applies " + entry.id() + " after index " + before);
        }
        position[0] = entry.index();
        long hash = Ledger.chain(applied.hashAt(before), entry);
        if (entry.index() > applied.last()) {
            applied.add(entry.term(), hash);
        } else if (applied.hashAt(entry.index()) != hash) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " applies " + entry.id() + ", but another node applied " + applied.idAt(entry.index())
                            + " there, or different content");
        }
    }
}
