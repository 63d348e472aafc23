package io.muster.testing.nemesis;

import io.muster.testing.sim.SimNode;
import io.muster.testing.sim.SimWorld;
import java.util.SplittableRandom;

/** Delays each batch of a node's state machine by up to several seconds, until the node restarts. */
final class SlowApply implements Nemesis {
    @Override
    public String name() {
        return "slow apply";
    }

    @Override
    public boolean strike(SimWorld world, SplittableRandom random) {
        SimNode victim = Nemesis.victim(world, random);
        long most = Nemesis.duration(random, 2_000, 4_000_000);
        world.note(victim, "its state machine takes up to " + most / 1_000 + " ms longer");
        victim.slowness().apply(most);
        return true;
    }
}
