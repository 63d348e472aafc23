package io.muster.testing.nemesis;

import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Kills the process of a node. Its page cache survives, and its peers see their connections break. */
final class Kill implements Nemesis {
    @Override
    public String name() {
        return "kill";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode victim = Nemesis.victim(world, random);
        boolean running = victim.running();
        victim.crash(SimDisk.Loss.NONE);
        return running;
    }
}
