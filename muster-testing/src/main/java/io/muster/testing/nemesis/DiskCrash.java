package io.muster.testing.nemesis;

import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Crashes a machine during one of its next disk operations: a write, an fsync, a segment roll, or recovery itself. */
final class DiskCrash implements Nemesis {
    @Override
    public String name() {
        return "crash inside a disk operation";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode victim = Nemesis.victim(world, random);
        int operations = random.nextInt(30);
        world.note(victim, "will crash after " + operations + " operations of the disk");
        victim.disk().crashAfter(operations);
        return true;
    }
}
