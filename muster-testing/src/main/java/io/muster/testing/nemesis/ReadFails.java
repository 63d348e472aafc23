package io.muster.testing.nemesis;

import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/**
 * Fails the next disk read of a node, during recovery or while it catches up a follower. The read after that succeeds.
 */
final class ReadFails implements Nemesis {
    @Override
    public String name() {
        return "read fails";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        Nemesis.victim(world, random).disk().faults().failNextRead();
        return true;
    }
}
