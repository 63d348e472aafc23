package io.muster.testing.process.nemesis;

import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.ProcessCluster;
import io.muster.testing.process.Scene;
import java.util.List;
import java.util.Locale;

/** Selects the node that a fault affects. */
public enum Target {
    /** The node that all nodes report as their leader. */
    LEADER,
    /** Any node except the leader. */
    FOLLOWER,
    /** The fault may hit any node, whether leader or follower. */
    ANY;

    NodeProcess pick(Scene scene) {
        ProcessCluster cluster = scene.cluster();
        NodeProcess leader = cluster.leader();
        return switch (this) {
            case LEADER -> leader;
            case FOLLOWER -> any(scene, cluster.others(leader));
            case ANY -> any(scene, cluster.nodes());
        };
    }

    private static NodeProcess any(Scene scene, List<NodeProcess> nodes) {
        return nodes.get(scene.random().nextInt(nodes.size()));
    }

    /**
     * Waits until the cluster has acknowledged {@code WRITES} more writes while a fault affects the node {@code
     * victim}. If {@code led} is true, that node was the leader, and the others must first elect a new one.
     */
    static void awaitProgressWithout(Scene scene, NodeProcess victim, boolean led) {
        if (led) {
            NodeProcess next = scene.cluster().leader(scene.cluster().others(victim));
            Scene.demand(next != victim, "the others still follow " + victim.id());
        }
        scene.progress().await(WRITES);
    }

    /** The number of client writes that must succeed while a fault lasts, to show that the cluster stays available. */
    static final int WRITES = 20;

    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
