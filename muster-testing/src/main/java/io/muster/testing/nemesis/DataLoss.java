package io.muster.testing.nemesis;

import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/**
 * Restarts a node with an empty data directory. It does so only if all other nodes have recorded the lost directory's
 * id and still have their own data, because the node could not recover otherwise.
 */
final class DataLoss implements Nemesis {
    @Override
    public String name() {
        return "data loss";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode victim = Nemesis.victim(world, random);
        if (world.atlas().lose(victim)) {
            victim.crash(SimDisk.Loss.ALL);
            victim.data().wipe();
            return true;
        }
        return false;
    }
}
