package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;

/** Checks L9: the cluster makes progress at least once every 60 simulated seconds. */
public final class SteadyProgress implements Invariant {
    private static final long TIMEOUT_MICROS = 60_000_000;

    private long since;
    private long amount;

    /**
     * Creates a check that a counter of the cluster's completed work keeps growing. {@code amount} is the counter's
     * value at the simulated time {@code now}.
     */
    public SteadyProgress(long now, long amount) {
        this.since = now;
        this.amount = amount;
    }

    @Override
    public String id() {
        return "L9";
    }

    /** Samples a counter of the cluster's progress, and fails if it has not changed for over 60 simulated seconds. */
    public void look(long now, long achieved) {
        if (achieved != amount) {
            amount = achieved;
            since = now;
        } else if (now - since > TIMEOUT_MICROS) {
            throw new InvariantViolation(
                    id(), "no progress for " + (now - since) / 1_000 + " simulated ms, after " + amount);
        }
    }
}
