package io.muster.testing.nemesis;

import io.muster.testing.sim.SimNetwork;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Resets a connection. Frames in flight are lost, both ends are notified, and they reconnect immediately. */
final class Reset implements Nemesis {
    @Override
    public String name() {
        return "connection reset";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        int size = world.nodes().size();
        if (size > 1) {
            int a = random.nextInt(size);
            int b = (a + 1 + random.nextInt(size - 1)) % size;
            switch (random.nextInt(3)) {
                case 0 -> world.network().reset(a, b, SimNetwork.CONTROL);
                case 1 -> world.network().reset(a, b, SimNetwork.BULK);
                default -> world.network().reset(a, b);
            }
            return true;
        }
        return false;
    }
}
