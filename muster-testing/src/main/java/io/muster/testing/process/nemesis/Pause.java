package io.muster.testing.process.nemesis;

import io.muster.testing.process.Nemesis;
import io.muster.testing.process.NodeProcess;
import io.muster.testing.process.Scene;
import io.muster.testing.process.Strike;

/**
 * Suspends one node with SIGSTOP until the others have made progress without it, then sends SIGCONT. This simulates a
 * long garbage collection or a frozen virtual machine.
 *
 * @param target the node to pause
 */
public record Pause(Target target) implements Nemesis {
    @Override
    public String kind() {
        return "pause " + target.word();
    }

    @Override
    public Strike strike(Scene scene) {
        NodeProcess victim = target.pick(scene);
        boolean led = victim == scene.cluster().leader();
        victim.pause();
        try {
            Target.awaitProgressWithout(scene, victim, led);
            Scene.demand(victim.paused(), "node " + victim.id() + " did not stay stopped");
        } finally {
            victim.resume();
        }
        scene.cluster().awaitReady(victim);
        return new Strike.Happened(victim.id() + " was stopped" + (led ? " as leader" : ""));
    }
}
