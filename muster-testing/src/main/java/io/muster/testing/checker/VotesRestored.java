package io.muster.testing.checker;

import java.util.List;

/** Checks L8: a node that lost its data, and with it its vote, becomes a voter again in every group. */
public final class VotesRestored implements Goal {
    private final List<? extends List<? extends NodeView>> groups;

    /**
     * Creates a condition that holds once all listed nodes are voters again.
     *
     * @param groups for each Raft group, the nodes that are running and connected after the faults have ended; all of
     *     them were voters originally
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
        return groups.stream()
                .allMatch(nodes -> nodes.stream()
                        .allMatch(node -> nodes.stream()
                                .allMatch(other ->
                                        other.status().membership().electorate().contains(node.key()))));
    }
}
