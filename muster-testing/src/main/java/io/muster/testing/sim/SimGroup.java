package io.muster.testing.sim;

import io.muster.testing.checker.Checkers;
import io.muster.testing.checker.CommittedLog;
import io.muster.testing.checker.Ledger;
import java.util.ArrayList;
import java.util.List;

/** One Raft group across all simulated nodes, with its invariant checkers. */
public final class SimGroup {
    private final String name;
    private final CommittedLog committed = new CommittedLog();
    private final List<SimReplica> replicas = new ArrayList<>();
    private Checkers checkers = Checkers.safety(replicas, committed);
    private boolean rewinds;

    SimGroup(String name) {
        this.name = name;
    }

    void join(SimReplica replica) {
        replicas.add(replica);
    }

    /**
     * Prepares the invariant checkers for disaster recovery, which may lose committed entries. The next non-empty log
     * that a node recovers becomes the group's committed log.
     */
    void rewind() {
        rewinds = true;
        replicas.forEach(SimReplica::forgetStatus);
    }

    /**
     * Replaces the committed log that the invariant checkers expect with {@code found}, the log that a node has read
     * from its disk. This happens only for the first non-empty log after a disaster recovery (see {@link #rewind}).
     * Returns whether the log was replaced.
     */
    boolean adopts(Ledger found, long term) {
        if (!rewinds || found.last() == 0) {
            return false;
        }
        rewinds = false;
        committed.replace(found, term);
        checkers = Checkers.safety(replicas, committed);
        return true;
    }

    SimReplica replica(int node) {
        return replicas.get(node);
    }

    /** Returns whether any node has deleted this group. */
    boolean isDeleted() {
        return replicas.stream().anyMatch(SimReplica::isForgotten);
    }

    /** Returns the name of the group, such as {@code default}. */
    public String name() {
        return name;
    }

    /** Returns the longest log that any node has reported as committed. */
    public CommittedLog committed() {
        return committed;
    }

    /** Returns the checkers that verify the safety invariants of this Raft group while the simulation runs. */
    public Checkers checkers() {
        return checkers;
    }
}
