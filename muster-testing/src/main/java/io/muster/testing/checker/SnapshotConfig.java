package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Input;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Membership;
import io.muster.raft.SnapshotMark;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks S19: a snapshot contains the newest configuration up to its last entry, and a replica with that snapshot uses
 * no other configuration from the range that it covers.
 */
final class SnapshotConfig extends Checker {
    private final TreeMap<Long, Membership> committed = new TreeMap<>();

    @Override
    public String id() {
        return "S19";
    }

    @Override
    public void applying(NodeView node, Entry entry) {
        if (entry.kind() == EntryKind.CONFIG) {
            committed.putIfAbsent(entry.index(), Membership.decode(entry.payload()));
        }
    }

    @Override
    @Only({Input.SnapshotTaken.class, Input.SnapshotFetched.class})
    public void stepping(NodeView node, Input input) {
        if (input instanceof Input.SnapshotTaken taken) {
            check(node, taken.mark());
        } else if (input instanceof Input.SnapshotFetched fetched) {
            check(node, fetched.mark());
        }
    }

    @Override
    @Only({Input.SnapshotTaken.class, Input.SnapshotFetched.class})
    public void stepped(NodeView node) {
        SnapshotMark mark = switch (node.given()) {
            case Input.SnapshotTaken taken -> taken.mark();
            case Input.SnapshotFetched fetched -> fetched.mark();
            case null, default -> null;
        };
        if (mark != null
                && node.status().membershipIndex() <= mark.last().index()
                && !node.status().membership().equals(Membership.decode(mark.members()))) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " has a snapshot of " + mark.last() + " with " + Membership.decode(mark.members())
                            + ", but uses configuration " + node.status().membership() + " of index "
                            + node.status().membershipIndex());
        }
    }

    private void check(NodeView node, SnapshotMark mark) {
        Map.Entry<Long, Membership> newest = committed.floorEntry(mark.last().index());
        Membership named = Membership.decode(mark.members());
        if (newest != null && !newest.getValue().equals(named)) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " has a snapshot of " + mark.last() + " with " + named + ", but at " + newest.getKey()
                            + " the log has " + newest.getValue());
        }
    }
}
