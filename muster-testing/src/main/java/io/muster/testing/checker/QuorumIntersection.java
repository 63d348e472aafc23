package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Membership;
import io.muster.raft.Write;
import io.muster.raft.quorum.Electorate;

/**
 * Checks S18: the quorums before and after a membership change intersect. Either the voters stay the same, or the new
 * configuration is joint, or it completes a joint one. A leader also appends no configuration until it has committed an
 * entry of its own term.
 */
final class QuorumIntersection extends Checker {
    @Override
    public String id() {
        return "S18";
    }

    @Override
    public void writing(NodeView node, Write write) {
        if (!(write instanceof Write.Append append)) {
            return;
        }
        for (int i = 0; i < append.entries().size(); i++) {
            Entry entry = append.entries().get(i);
            if (entry.kind() == EntryKind.CONFIG
                    && entry.term() == node.status().term()
                    && node.led()) {
                began(node, entry);
            }
        }
    }

    private void began(NodeView leader, Entry entry) {
        Electorate old = leader.status().membership().electorate();
        Membership next = Membership.decode(entry.payload());
        Electorate now = next.electorate();
        boolean follows = now.equals(old)
                || (now.joint() && now.equals(Electorate.joint(now.voters(), old.voters())) && !old.joint())
                || (old.joint() && !now.joint() && now.voters().equals(old.voters()));
        if (!follows) {
            throw new InvariantViolation(
                    id(), leader.name() + " goes from " + old + " to " + now + " at " + entry.id() + " in one step");
        }
        long commit = leader.status().commit();
        // The commit that allows it to leave joint consensus may happen in this same step.
        boolean own = leader.journal().issued().termAt(commit) == entry.term() || old.joint();
        if (!own) {
            throw new InvariantViolation(
                    id(),
                    leader.name() + " changes the membership at " + entry.id() + " but has committed only up to "
                            + commit);
        }
    }
}
