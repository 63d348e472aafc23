package io.muster.raft;

/**
 * Heartbeat, election and lease timing, in ticks.
 *
 * @param heartbeatTicks ticks between two heartbeats of a leader, at least 1
 * @param electionTicks election timeout: a follower without leader contact for this long may campaign, and a leader
 *     without quorum contact for this long steps down; greater than {@code heartbeatTicks}
 * @param jitterTicks maximum random delay added to the election timeout, drawn again for each round
 * @param patience factor by which this node waits longer than others before it campaigns, so that it leads only if no
 *     other node does; 0 if it never campaigns on its own
 * @param bindingTicks how long a voter withholds its vote after a binding heartbeat, which is one that supports a
 *     leader lease; the same duration on all members
 * @param leaseTicks how long a leader relies on a binding heartbeat after sending it, 0 to disable leases; less than
 *     {@code bindingTicks} by the possible clock drift
 */
public record ElectionTiming(
        int heartbeatTicks, int electionTicks, int jitterTicks, int patience, int bindingTicks, int leaseTicks) {
    /**
     * Validates the timing. No value may be negative, and the election timeout must exceed the heartbeat interval. A
     * leader lease must be shorter than {@code bindingTicks}, the time for which followers promise not to vote.
     */
    public ElectionTiming {
        if (heartbeatTicks < 1 || electionTicks <= heartbeatTicks || jitterTicks < 0 || patience < 0) {
            throw new IllegalArgumentException(
                    "invalid timing: requires 1 <= heartbeat < election timeout and jitter, patience >= "
                            + "0, got heartbeat=" + heartbeatTicks + " election=" + electionTicks + " jitter="
                            + jitterTicks + " patience=" + patience);
        }
        if (leaseTicks < 0 || bindingTicks < leaseTicks || (leaseTicks > 0 && bindingTicks == leaseTicks)) {
            throw new IllegalArgumentException("invalid timing: requires 0 <= lease < binding, got lease=" + leaseTicks
                    + " binding=" + bindingTicks);
        }
    }

    /** Heartbeat intervals without a message after which a node counts as silent, even if it is connected. */
    private static final int SILENT_HEARTBEATS = 3;
    /**
     * The maximum time for which the leader of an idle group suspends heartbeats, in heartbeat intervals. Normally a
     * notification, such as that of a node failure, makes the group resume heartbeats. This limit ensures that they
     * resume even if the notification is lost.
     */
    private static final int QUIESCENT_HEARTBEATS = 200;

    /**
     * Returns the number of ticks without any message from a peer after which the peer is suspected to have failed. The
     * node then passes {@link Input.PeerSilent} to its replicas.
     */
    public int silentTicks() {
        return SILENT_HEARTBEATS * heartbeatTicks;
    }

    /** Returns the maximum number of ticks for which the leader of an idle group sends no heartbeats. */
    int quiescentTicks() {
        return QUIESCENT_HEARTBEATS * heartbeatTicks;
    }

    /**
     * Creates heartbeat and election settings with leader leases disabled. {@code patience} is set to 1, so this node
     * waits no longer than other nodes before it starts an election.
     */
    public ElectionTiming(int heartbeatTicks, int electionTicks, int jitterTicks) {
        this(heartbeatTicks, electionTicks, jitterTicks, 1, 0, 0);
    }
}
