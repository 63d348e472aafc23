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

    /** Announces a recovery: the next log that a node finds replaces the committed one. */
    void rewind() {
        rewinds = true;
        replicas.forEach(SimReplica::forgetStatus);
    }

    /** Returns whether the log is that of a recovery. The group then starts a new history with it. */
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

    /**
     * Its name on every node.
     *
     * @return such as {@code default}
     */
    public String name() {
        return name;
    }

    /**
     * What the group has committed.
     *
     * @return the longest log reported as committed by any node
     */
    public CommittedLog committed() {
        return committed;
    }

    /**
     * Invariants that are checked after each step.
     *
     * @return all of them
     */
    public Checkers checkers() {
        return checkers;
    }
}
