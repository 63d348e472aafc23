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
 * @param bindingTicks how long a voter withholds its vote after a binding heartbeat; the same duration on all members
 * @param leaseTicks how long a leader relies on a binding heartbeat after sending it, 0 to disable leases; less than
 *     {@code bindingTicks} by the possible clock drift
 */
public record ElectionTiming(
        int heartbeatTicks, int electionTicks, int jitterTicks, int patience, int bindingTicks, int leaseTicks) {
    /** Checks the relations between the values. */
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

    /** A node that says nothing for so long counts as silent, whatever its connections look like. */
    private static final int SILENT_HEARTBEATS = 3;
    /** A group without calls says something at least this often: it bounds what lost news can do. */
    private static final int REST_HEARTBEATS = 200;

    /**
     * How long a node has said nothing when the driver tells of its silence.
     *
     * @return ticks
     */
    public int silentTicks() {
        return SILENT_HEARTBEATS * heartbeatTicks;
    }

    /** How long a leader rests at most. */
    int restTicks() {
        return REST_HEARTBEATS * heartbeatTicks;
    }

    /**
     * Timing without leases, of a node that is as good a leader as any other.
     *
     * @param heartbeatTicks ticks between two heartbeats
     * @param electionTicks shortest wait for a leader
     * @param jitterTicks longest random addition to it
     */
    public ElectionTiming(int heartbeatTicks, int electionTicks, int jitterTicks) {
        this(heartbeatTicks, electionTicks, jitterTicks, 1, 0, 0);
    }

    /**
     * Timing without leases.
     *
     * @param heartbeatTicks ticks between two heartbeats
     * @param electionTicks shortest wait for a leader
     * @param jitterTicks longest random addition to it
     * @param patience how many times longer than others this node waits
     */
    public ElectionTiming(int heartbeatTicks, int electionTicks, int jitterTicks, int patience) {
        this(heartbeatTicks, electionTicks, jitterTicks, patience, 0, 0);
    }

    /**
     * Timing of a node that is as good a leader as any other.
     *
     * @param heartbeatTicks ticks between two heartbeats
     * @param electionTicks shortest wait for a leader
     * @param jitterTicks longest random addition to it
     * @param bindingTicks for how long a binding heartbeat binds a voter
     * @param leaseTicks for how long a leader counts on that
     */
    public ElectionTiming(int heartbeatTicks, int electionTicks, int jitterTicks, int bindingTicks, int leaseTicks) {
        this(heartbeatTicks, electionTicks, jitterTicks, 1, bindingTicks, leaseTicks);
    }
}
