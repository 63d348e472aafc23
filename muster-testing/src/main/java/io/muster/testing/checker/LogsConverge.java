package io.muster.testing.checker;

import io.muster.raft.Status;
import java.util.List;

/**
 * Checks L3: all running, connected nodes reach equal logs that are fully committed and applied. Their digests are then
 * compared (S20).
 */
public final class LogsConverge implements Goal {
    private final List<? extends List<? extends NodeView>> groups;

    /**
     * Creates a condition that holds once the listed nodes of each group have committed and applied the same log.
     * {@code groups} lists, for each Raft group, the nodes that are running and connected after the faults have ended.
     */
    public LogsConverge(List<? extends List<? extends NodeView>> groups) {
        this.groups = groups;
    }

    @Override
    public String id() {
        return "L3";
    }

    @Override
    public String what() {
        return "equal logs and states";
    }

    @Override
    public boolean reached() {
        return groups.stream().allMatch(LogsConverge::equal);
    }

    private static boolean equal(List<? extends NodeView> nodes) {
        long last = nodes.getFirst().status().last();
        for (NodeView node : nodes) {
            Status status = node.status();
            if (!node.running() || status.last() != last || status.commit() != last || status.applied() != last) {
                return false;
            }
        }
        return true;
    }
}
