package io.muster.testing.nemesis;

import io.muster.testing.sim.DiskFaults;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.SplittableRandom;

/** Fails a node's next fsync of a directory or a file. The file's pages are then dropped, marked clean or written. */
final class ForceFails implements Nemesis {
    private static final List<DiskFaults.ForceFailure> KINDS = List.of(DiskFaults.ForceFailure.values());

    @Override
    public String name() {
        return "force fails";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode victim = Nemesis.victim(world, random);
        if (random.nextInt(5) == 0) {
            world.note(victim, "its next fsync of a directory fails");
            victim.disk().faults().failNextDirectoryForce();
        } else {
            DiskFaults.ForceFailure kind = KINDS.get(random.nextInt(KINDS.size()));
            world.note(victim, "its next fsync fails, " + kind);
            victim.disk().faults().failNextForce(kind);
        }
        return true;
    }
}
