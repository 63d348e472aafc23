package io.muster.testing.nemesis;

import io.muster.testing.sim.DiskFaults;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Makes a node's next write store only part of its bytes and then fail with a full disk or an I/O error. */
final class ShortWrite implements Nemesis {
    @Override
    public String name() {
        return "short write";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        DiskFaults.WriteFailure why =
                random.nextBoolean() ? DiskFaults.WriteFailure.NO_SPACE : DiskFaults.WriteFailure.IO_ERROR;
        SimNode victim = Nemesis.victim(world, random);
        world.note(victim, "its next write is partial, " + why);
        victim.disk().faults().cutNextWriteShort(why);
        return true;
    }
}
