package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;

/**
 * Checks S24: a non-voter neither campaigns nor wins. S7, E3 and RD2 check that it is not counted for commits, votes
 * and reads.
 */
final class VotersOnly extends Checker {
    @Override
    public String id() {
        return "S24";
    }

    @Override
    public void turned(NodeView node) {
        Role role = node.status().role();
        boolean stands = role == Role.CANDIDATE || role == Role.LEADER;
        if (stands
                && role != node.before().role()
                // An outgoing voter may campaign until it knows that its removal is committed (Raft thesis, section
                // 4.2.2).
                && node.before().membershipIndex() <= node.before().commit()
                && !node.before().membership().electorate().contains(node.key())) {
            throw new InvariantViolation(
                    id(), node.name() + " has no vote in " + node.before().membership() + " and became " + role);
        }
    }
}
