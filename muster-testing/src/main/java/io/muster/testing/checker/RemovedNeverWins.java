package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Membership;
import io.muster.raft.Role;

/** Checks E7: an elected leader is a voter in the newest configuration committed before its election. */
final class RemovedNeverWins extends Checker {
    private Membership newest = Membership.NONE;
    private long index;

    @Override
    public String id() {
        return "E7";
    }

    @Override
    public void applying(NodeView node, Entry entry) {
        if (entry.kind() == EntryKind.CONFIG && entry.index() > index) {
            index = entry.index();
            newest = Membership.decode(entry.payload());
        }
    }

    @Override
    public void turned(NodeView node) {
        boolean elected = node.status().role() == Role.LEADER && node.before().role() != Role.LEADER;
        // A joining node may win under a newer configuration. A departing node may win until it knows that its removal
        // is committed (Raft thesis, section 4.2.2).
        boolean back = node.status().membershipIndex() > index
                && node.status().membership().electorate().contains(node.key());
        boolean knows = node.before().commit() >= index;
        if (elected && index > 0 && knows && !back && !newest.electorate().contains(node.key())) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " leads term " + node.status().term() + ", but " + newest + " were committed at "
                            + index);
        }
    }
}
