package io.muster.testing;

import io.muster.MusterNode;
import io.muster.raft.Status;
import io.muster.testing.checker.NodeView;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Evaluates the conditions for which {@link Sim} and {@link SimNodes} wait, without advancing time. */
record SimQueries(SimWorld world) {
    /**
     * Returns the ids of the nodes that claim to lead the group and that a majority of the nodes follows and can reach.
     * {@code nodes} looks up a node by id, so that it can be asked through its public API.
     */
    List<String> leaders(String group, Function<String, MusterNode> nodes) {
        List<SimNode> active = world.nodes().stream()
                .filter(node -> node.node() != null && !node.still())
                .toList();
        return active.stream()
                .filter(leader -> nodes.apply(leader.name()).isLeader(group))
                .filter(leader -> active.stream()
                                .filter(other -> follows(nodes.apply(other.name()), leader, group))
                                .filter(other -> connected(other, leader))
                                .count()
                        > world.nodes().size() / 2)
                .map(SimNode::name)
                .toList();
    }

    private static boolean follows(MusterNode follower, SimNode leader, String group) {
        return leader.name().equals(follower.glance(group).leaderId());
    }

    /**
     * Returns the id of the leader of Raft group 0, or null unless a majority of the nodes follows that leader and can
     * reach it.
     */
    @Nullable
    String firstGroupLeader() {
        for (SimNode node : world.nodes()) {
            if (!world.groups().isEmpty() && node.leads() && !node.still()) {
                long followers = world.nodes().stream()
                        .filter(each -> each.running() && !each.still() && connected(node, each))
                        .filter(each -> each.status().leader() == node.key())
                        .filter(each -> each.status().term() == node.status().term())
                        .count();
                if (followers > world.nodes().size() / 2) {
                    return node.name();
                }
            }
        }
        return null;
    }

    private boolean connected(SimNode one, SimNode other) {
        return !world.network().isCut(one.index(), other.index())
                && !world.network().isCut(other.index(), one.index());
    }

    /**
     * Returns whether the given nodes have equally long logs for a Raft group and have committed and applied all of
     * their entries. Stopped nodes are ignored; if none is running, the result is false.
     */
    static boolean converged(List<SimNode> nodes, int group) {
        List<Status> running = nodes.stream()
                .filter(SimNode::running)
                .map(node -> node.view(group))
                .map(NodeView::status)
                .toList();
        return !running.isEmpty()
                && running.stream()
                        .allMatch(each -> each.last() == running.getFirst().last()
                                && each.commit() == each.last()
                                && each.applied() == each.last());
    }
}
