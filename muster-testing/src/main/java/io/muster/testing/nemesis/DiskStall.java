package io.muster.testing.nemesis;

import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Makes the fsyncs of a node hang, temporarily or until the faults end, even across restarts of its process. */
final class DiskStall implements Nemesis {
    /** A disk stall duration, in microseconds, that is longer than any simulation and so never ends. */
    private static final long FOREVER = 3_600_000_000L;

    @Override
    public String name() {
        return "disk stall";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        boolean forever = random.nextInt(8) == 0;
        if (forever) {
            world.counts().add("disk stalls without an end");
        }
        long lasts = forever ? FOREVER : Nemesis.duration(random, 50_000, 6_000_000);
        Nemesis.victim(world, random).stallDisk(world.scheduler().now() + lasts);
        return true;
    }
}
