package io.muster.testing.checker;

import java.util.List;

/** Checks L8: a node that lost its data, and with it its vote, becomes a voter again in every group. */
public final class VotesRestored implements Goal {
    private final List<? extends List<? extends NodeView>> groups;

    /**
     * Creates the goal that all nodes are voters.
     *
     * @param groups the working nodes of each group, all of which were voters
     */
    public VotesRestored(List<? extends List<? extends NodeView>> groups) {
        this.groups = groups;
    }

    @Override
    public String id() {
        return "L8";
    }

    @Override
    public String what() {
        return "the nodes that lost their data to become voters again";
    }

    @Override
    public boolean reached() {
        return groups.stream().allMatch(nodes -> nodes.stream().allMatch(node -> nodes.stream()
                .allMatch(other -> other.status().membership().electorate().contains(node.key()))));
    }
}
