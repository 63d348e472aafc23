package io.muster.testing;

import io.muster.MusterNode;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.function.Function;

/** Finds the leaders of a simulated cluster that a majority of the nodes follows and can reach. */
record SimLeaders(SimWorld world, Function<String, MusterNode> nodes) {
    List<String> of(String group) {
        List<SimNode> active = world.nodes().stream()
                .filter(node -> node.node() != null && !node.still())
                .toList();
        return active.stream()
                .filter(leader -> nodes.apply(leader.name()).isLeader(group))
                .filter(leader -> active.stream()
                                .filter(other -> follows(other, leader, group))
                                .count()
                        > world.nodes().size() / 2)
                .map(SimNode::name)
                .toList();
    }

    private boolean follows(SimNode follower, SimNode leader, String group) {
        return leader.name().equals(nodes.apply(follower.name()).glance(group).leaderId())
                && !world.network().isCut(follower.index(), leader.index())
                && !world.network().isCut(leader.index(), follower.index());
    }
}
