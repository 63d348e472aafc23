package io.muster.testing.sim;

import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** The failpoint at which a machine will crash next, and the effect of that crash on its disk. */
final class PlannedCrash {
    private final SplittableRandom random;
    private @Nullable Failpoint place;
    private int passesLeft;
    private SimDisk.@Nullable Loss loss;

    PlannedCrash(SplittableRandom random) {
        this.random = random;
    }

    void set(Failpoint at, int passes, SimDisk.Loss then) {
        place = at;
        passesLeft = passes;
        loss = then;
    }

    void clear() {
        place = null;
        loss = null;
    }

    /** Counts a pass through a failpoint and returns whether the node must crash. */
    boolean triggers(Failpoint at) {
        if (place != at || passesLeft-- > 0) {
            return false;
        }
        place = null;
        return true;
    }

    /** Returns the effect of the current crash on unsynced writes: the planned effect, or else a random one. */
    SimDisk.Loss loss() {
        SimDisk.Loss planned = loss;
        loss = null;
        if (planned != null) {
            return planned;
        }
        return random.nextBoolean() ? SimDisk.Loss.NONE : SimDisk.Loss.RANDOM;
    }
}
