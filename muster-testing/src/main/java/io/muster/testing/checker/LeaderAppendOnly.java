package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;
import io.muster.raft.Role;
import io.muster.raft.Write;

/** Checks S2: a leader never removes or replaces an entry of its own log. */
final class LeaderAppendOnly extends Checker {
    @Override
    public String id() {
        return "S2";
    }

    @Override
    @Only(Write.TruncateSuffix.class)
    public void writing(NodeView node, Write write) {
        // The status is still that before the step, so this detects a leader truncating its own log.
        if (write instanceof Write.TruncateSuffix truncate
                && node.status().role() == Role.LEADER
                && truncate.term() == node.status().term()) {
            throw new InvariantViolation(
                    id(),
                    node.name() + " leads term " + truncate.term() + " and truncates its log from " + truncate.from());
        }
    }
}
