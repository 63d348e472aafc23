package io.muster.testing.process.nemesis;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;
import io.muster.testing.process.Verdict;
import io.muster.testing.scale.Timeouts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Restarts the nodes one at a time with SIGTERM, waiting for each to become ready. A leader must transfer leadership,
 * so that no caller waits for an election timeout or is left with an unknown outcome. Verifies that a leader was among
 * the stopped nodes.
 */
public record RollingRestart() implements Nemesis {
    private static final Duration TIMEOUT = Timeouts.seconds(30);
    private static final String HANDED_OVER = "LeadershipTransferred[";

    @Override
    public String kind() {
        return "rolling restart";
    }

    @Override
    public Strike strike(Scene scene) {
        List<String> steps = new ArrayList<>();
        boolean led = false;
        long unknown = scene.progress().count(Verdict.UNKNOWN);
        // Restart the leader first, so that at least one stopped node is a leader.
        List<NodeProcess> order = new ArrayList<>(List.of(scene.cluster().leader()));
        order.addAll(scene.cluster().others(order.getFirst()));
        for (NodeProcess node : order) {
            steps.add(restart(scene, node));
            led |= steps.getLast().contains("(leader)");
        }
        Scene.demand(led, "no leader was stopped: " + steps);
        unknown = scene.progress().count(Verdict.UNKNOWN) - unknown;
        return new Strike.Happened(
                "longest time without an acknowledged write: " + steps + "; " + unknown + " answers unknown");
    }

    private static String restart(Scene scene, NodeProcess node) {
        boolean leads = node.statusField("role").equals("LEADER");
        Duration before = scene.progress().takeGap();
        Scene.demand(node.stop(TIMEOUT), "node " + node.id() + " did not exit after SIGTERM");
        Scene.demand(
                !leads || node.firstLine(HANDED_OVER).isPresent(),
                "node " + node.id() + " was the leader and did not transfer leadership");
        scene.progress().await(Target.WRITES);
        Duration stopped = scene.progress().takeGap();
        node.start();
        scene.cluster().awaitReady(node);
        Duration started = scene.progress().takeGap();
        return node.id() + (leads ? " (leader)" : "") + " before " + before.toMillis() + " ms, at its stop "
                + stopped.toMillis() + " ms, at its start " + started.toMillis() + " ms";
    }
}
