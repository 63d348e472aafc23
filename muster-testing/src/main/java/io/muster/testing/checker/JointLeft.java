package io.muster.testing.checker;

import java.util.List;

/** Checks L6: every group eventually leaves a joint configuration. */
public final class JointLeft implements Goal {
    private final List<? extends List<? extends NodeView>> groups;

    /**
     * Creates a condition that holds once no group is in joint consensus. {@code groups} lists, for each Raft group,
     * the nodes that are running and connected after the faults have ended.
     */
    public JointLeft(List<? extends List<? extends NodeView>> groups) {
        this.groups = groups;
    }

    @Override
    public String id() {
        return "L6";
    }

    @Override
    public String what() {
        return "the membership change to complete";
    }

    @Override
    public boolean reached() {
        return groups.stream()
                .flatMap(List::stream)
                .noneMatch(node -> node.status().membership().electorate().joint());
    }
}
