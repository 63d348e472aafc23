package io.muster.testing.nemesis;

import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Cuts the power of one node, or sometimes of all. Writes that were not fsynced are lost, torn or kept. */
final class PowerLoss implements Nemesis {
    @Override
    public String name() {
        return "power loss";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimDisk.Loss loss = random.nextInt(4) == 0 ? SimDisk.Loss.ALL : SimDisk.Loss.RANDOM;
        if (random.nextInt(5) == 0) {
            world.counts().add("power losses of all nodes");
            for (SimNode node : world.nodes()) {
                stop(node, loss, random);
            }
        } else {
            stop(Nemesis.victim(world, random), loss, random);
        }
        return true;
    }

    /**
     * Crashes a node. Three times in four, the crash is timed to interrupt a pending fsync. This is realistic, because
     * a busy log thread spends most of its time in fsync.
     */
    private static void stop(SimNode node, SimDisk.Loss loss, SplittableRandom random) {
        if (random.nextInt(4) == 0) {
            node.crash(loss);
        } else {
            node.crashInForce(loss);
        }
    }
}
