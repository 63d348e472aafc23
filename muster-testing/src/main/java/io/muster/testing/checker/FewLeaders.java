package io.muster.testing.checker;

import io.muster.raft.InvariantViolation;

/** Checks L2: once a group has a leader and the faults have ended, the leader changes at most three more times. */
public final class FewLeaders implements Invariant {
    private static final int CHANGES_MAX = 3;

    private final long before;
    private final int groups;

    /**
     * Creates a check that from now on at most three more leaders are elected per Raft group, on average. Call this
     * once every group has a leader.
     *
     * @param elected the number of leaders elected so far
     * @param groups number of groups
     */
    public FewLeaders(long elected, int groups) {
        this.before = elected;
        this.groups = groups;
    }

    @Override
    public String id() {
        return "L2";
    }

    /**
     * Throws if more than three leaders per Raft group, on average, have been elected since this check was created.
     * {@code elected} is the number of leaders elected in the whole simulation so far.
     */
    public void check(long elected) {
        if (elected - before > (long) CHANGES_MAX * groups) {
            throw new InvariantViolation(
                    id(), elected - before + " more leaders were elected after the faults had ended");
        }
    }
}
