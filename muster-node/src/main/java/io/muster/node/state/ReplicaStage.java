package io.muster.node.state;

import io.muster.release.ReleaseLedger;

/** What the state of one node is good for, with regard to releases. The first stage that applies counts. */
enum ReplicaStage {
    /** The handler holds the base of a switch that may still be aborted. */
    BASE_LOADED,
    /** This node runs another release than the active one. */
    STANDBY,
    /**
     * A switch that this process has not reached yet may drop commands that it has applied, because an earlier process
     * may have reported that it did not apply them.
     */
    UNCONFIRMED,
    /** The handler holds this node's own first state, which the first release is going to replace. */
    OWN_FIRST_STATE,
    /** The handler holds the group's state, with or without releases. */
    SERVING;

    /**
     * Derives the stage.
     *
     * @param confirmed whether this process has seen the end of every switch that began before its announcement
     * @param advanced whether the state holds more than the snapshot with which this process started
     */
    static ReplicaStage of(
            ReleaseLedger ledger,
            boolean baseLoaded,
            boolean runsActiveRelease,
            boolean confirmed,
            boolean advanced,
            boolean ownFirstState) {
        if (baseLoaded || !runsActiveRelease) {
            return baseLoaded ? BASE_LOADED : STANDBY;
        }
        boolean certain = confirmed || ledger.active() == 0 || (!advanced && ledger.pending() == null);
        if (!certain) {
            return UNCONFIRMED;
        }
        return ownFirstState ? OWN_FIRST_STATE : SERVING;
    }

    /** Returns whether the handler holds the state to which this node applies commands. */
    boolean holdsState() {
        return this != BASE_LOADED && this != STANDBY;
    }
}
