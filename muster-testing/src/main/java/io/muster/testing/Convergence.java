package io.muster.testing;

import io.muster.ClusterStatus;
import io.muster.MusterNode;
import io.muster.testing.sim.SimNode;
import java.time.Duration;
import java.util.List;

/** Waits until the running replicas of {@link SimNodes} have applied the same entries, and compares their digests. */
final class Convergence {
    private final SimNodes sim;

    Convergence(SimNodes sim) {
        this.sim = sim;
    }

    /** Advances time by at most {@code limit} for each group. */
    void await(Duration limit) {
        for (int i = 0; i < sim.world().groups().size(); i++) {
            int group = i;
            String name = sim.world().groups().get(group).name();
            sim.runUntil(
                    "equal logs of group " + name + " on all running nodes; heal the network first",
                    limit,
                    () -> SimQueries.converged(holders(name), group));
            List<ClusterStatus> all = holders(name).stream()
                    .map(holder -> sim.node(holder.name()).status(name))
                    .toList();
            if (all.stream().map(ClusterStatus::digest).distinct().count() > 1) {
                throw sim.failure(new IllegalStateException("the replicas of group " + name + " differ: " + all));
            }
        }
    }

    private List<SimNode> holders(String group) {
        return sim.world().nodes().stream()
                .filter(machine -> sim.isRunning(machine.name()) && holds(sim.node(machine.name()), group))
                .toList();
    }

    private static boolean holds(MusterNode node, String group) {
        return node.groups().contains(group) && node.group(group).isLocal();
    }
}
