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

    /**
     * Called when the node reaches a failpoint. Returns true if the node must crash now: this is the planned failpoint,
     * and it has already been passed the planned number of times.
     */
    boolean triggers(Failpoint at) {
        if (place != at || passesLeft-- > 0) {
            return false;
        }
        place = null;
        return true;
    }

    /**
     * Returns what the crash that is happening now does to unsynced writes. If the test planned an effect, that effect
     * is returned once; otherwise one is chosen at random.
     */
    SimDisk.Loss loss() {
        SimDisk.Loss planned = loss;
        loss = null;
        if (planned != null) {
            return planned;
        }
        return random.nextBoolean() ? SimDisk.Loss.NONE : SimDisk.Loss.RANDOM;
    }
}
