package io.muster.testing.nemesis;

import io.muster.testing.sim.SimDisk;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Temporarily leaves a node without space for new files. */
final class DiskFull implements Nemesis {
    @Override
    public String name() {
        return "disk full";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimDisk disk = Nemesis.victim(world, random).disk();
        disk.full(true);
        world.scheduler().after(Nemesis.duration(random, 100_000, 3_000_000), () -> disk.full(false));
        return true;
    }
}
