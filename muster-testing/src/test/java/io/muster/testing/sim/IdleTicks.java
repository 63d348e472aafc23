package io.muster.testing.sim;

/** A switch of the simulator that is no API, for the tests of other packages. */
public final class IdleTicks {
    private IdleTicks() {}

    /** Lets the idle event loops of a world skip ticks, as those of real nodes do. */
    public static void skipIn(SimWorld world) {
        world.skipsIdleTicks = true;
    }
}
