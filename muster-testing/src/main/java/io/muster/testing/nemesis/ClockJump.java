package io.muster.testing.nemesis;

import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Sets the wall clock of a node, and may change the rate of its monotonic clock. */
final class ClockJump implements Nemesis {
    @Override
    public String name() {
        return "clock jump";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode node = Nemesis.victim(world, random);
        long millis = random.nextLong(7_200_000) - 3_600_000;
        long before = node.clock().millis();
        node.clock().wall(millis);
        world.counts().add("clocks set while nodes run", node.clock().millis() == before ? 0 : 1);
        int permille = random.nextBoolean() ? 1_000 : 900 + random.nextInt(201);
        node.clock().rate(permille);
        world.note(node, "wall clock off by " + millis + " ms, clock at " + permille + " permille");
        return true;
    }
}
