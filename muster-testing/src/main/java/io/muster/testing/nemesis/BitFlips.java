package io.muster.testing.nemesis;

import io.muster.testing.sim.DiskDamage;
import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Flips stored bits in a node's log, snapshots or identity file. It spares the last fsynced batch of the log, where a
 * flip is indistinguishable from a torn write.
 */
final class BitFlips implements Nemesis {
    private static final String IDENTITY = "node.id";
    private static final String SNAPSHOT = ".snap";

    @Override
    public String name() {
        return "bit flips";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode node = Nemesis.victim(world, random);
        DiskDamage damage = node.disk().damage();
        if (damage.proven(random).isEmpty() || !Nemesis.mayDestroy(world, node, random)) {
            return false;
        }
        List<String> snapshots = damage.files().stream()
                .filter(file -> file.endsWith(SNAPSHOT) && damage.size(file) > 0)
                .toList();
        for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
            if (random.nextInt(8) == 0 && damage.files().contains(IDENTITY) && damage.size(IDENTITY) > 0) {
                damage.flip(IDENTITY, random.nextInt(damage.size(IDENTITY)), random.nextInt(8));
            } else if (!snapshots.isEmpty() && random.nextInt(4) == 0) {
                String file = snapshots.get(random.nextInt(snapshots.size()));
                damage.flip(file, random.nextInt(damage.size(file)), random.nextInt(8));
            } else {
                damage.proven(random)
                        .ifPresent(place -> damage.flip(
                                place.file(), place.position() + random.nextInt(place.bytes()), random.nextInt(8)));
            }
        }
        return true;
    }
}
