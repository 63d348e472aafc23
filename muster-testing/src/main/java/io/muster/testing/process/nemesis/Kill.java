package io.muster.testing.process.nemesis;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;

/**
 * Kills one node with SIGKILL, waits for the others to make progress, and restarts it.
 *
 * @param target the node to kill
 */
public record Kill(Target target) implements Nemesis {
    @Override
    public String kind() {
        return "kill " + target.word();
    }

    @Override
    public Strike strike(Scene scene) {
        NodeProcess victim = target.pick(scene);
        boolean led = victim == scene.cluster().leader();
        kill(victim);
        Target.awaitProgressWithout(scene, victim, led);
        victim.start();
        scene.cluster().awaitReady(victim);
        return new Strike.Happened(victim.id() + " ended by SIGKILL" + (led ? " as leader" : ""));
    }

    /** Kills a running node and verifies that SIGKILL caused its exit. */
    static void kill(NodeProcess victim) {
        Scene.demand(victim.alive(), "node " + victim.id() + " had exited before it was killed");
        victim.kill();
        int code = victim.exitCode().orElseThrow();
        Scene.demand(
                code == NodeProcess.KILLED, "node " + victim.id() + " exited with code " + code + ", not by SIGKILL");
    }
}
