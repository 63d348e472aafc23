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
    /** Returns the leaders of a group that a majority follows and can reach, as the nodes report through their API. */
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

    /** Returns the leader of the first group that a majority of the replicas follows and can reach, or null. */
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

    /** Returns whether the running nodes among the given ones have committed and applied the same log of a group. */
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
