package io.muster.node.divergence;

import java.util.List;

/**
 * The request to replace a replica's state with that of another. The replica applies nothing meanwhile. Thread-safe.
 */
public final class Repair {
    private final List<Long> donors;
    private final boolean chosen;
    private volatile boolean stalled;

    Repair(List<Long> donors, boolean chosen) {
        this.donors = List.copyOf(donors);
        this.chosen = chosen;
    }

    /** Returns the keys of the members that have the right state. */
    public List<Long> donors() {
        return donors;
    }

    /** Returns whether an operator has chosen the donor. */
    public boolean isChosen() {
        return chosen;
    }

    /** Sets whether the repair is stalled, because no donor has offered its state for a long time. */
    public void stalled(boolean now) {
        stalled = now;
    }

    boolean isStalled() {
        return stalled;
    }
}
