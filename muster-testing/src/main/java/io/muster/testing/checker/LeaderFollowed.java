package io.muster.testing.checker;

import io.muster.raft.Role;
import java.util.List;

/** Checks L1: every group eventually has a leader that all nodes follow. */
public final class LeaderFollowed implements Goal {
    private final List<? extends List<? extends NodeView>> groups;

    /**
     * Creates a condition that holds once each group has a leader that all its listed nodes follow. {@code groups}
     * lists, for each Raft group, the nodes that are running and connected after the faults have ended.
     */
    public LeaderFollowed(List<? extends List<? extends NodeView>> groups) {
        this.groups = groups;
    }

    @Override
    public String id() {
        return "L1";
    }

    @Override
    public String what() {
        return "a leader that all nodes follow";
    }

    @Override
    public boolean reached() {
        return groups.stream().allMatch(LeaderFollowed::led);
    }

    private static boolean led(List<? extends NodeView> nodes) {
        long leader = nodes.getFirst().status().leader();
        boolean there = false;
        for (NodeView node : nodes) {
            if (!node.running() || node.status().leader() != leader) {
                return false;
            }
            there |= node.key() == leader && node.status().role() == Role.LEADER;
        }
        return there;
    }
}
