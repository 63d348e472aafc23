package io.muster.node.divergence;

/** Whether a replica has left out the last round in order to serve as the leader. The package comment has the table. */
enum Participation {
    /** The replica has hashed its state, or can do so as a follower in the next round. */
    REGULAR,
    /** The leader has left out the round. It must transfer leadership to be compared. */
    SKIPPED,
    /** The leader has left out the round, although a repair waits for its digest. */
    OVERDUE,
    /** The replica was overdue, and has given up leadership. */
    RESIGNED;

    /**
     * Returns the participation after a marker.
     *
     * @param serves whether the replica serves the callers while its peers hash
     * @param outvoted whether a repair waits for its digest. It then leaves out only one round, because snapshot turns
     *     may make it the leader of each.
     */
    Participation atMarker(boolean serves, boolean outvoted) {
        if (!serves) {
            return REGULAR;
        }
        return switch (this) {
            case REGULAR, SKIPPED -> outvoted ? OVERDUE : SKIPPED;
            case OVERDUE, RESIGNED -> outvoted ? REGULAR : SKIPPED;
        };
    }

    Participation asFollower() {
        return switch (this) {
            case REGULAR, SKIPPED -> REGULAR;
            case OVERDUE, RESIGNED -> RESIGNED;
        };
    }

    boolean needsTransfer() {
        return this == SKIPPED || this == OVERDUE;
    }
}
