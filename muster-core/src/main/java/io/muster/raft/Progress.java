package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's replication state for one follower. {@code match < next} always holds (S16). While probing, the leader
 * sends one message at a time to find where the logs agree; afterwards it pipelines messages within a window.
 */
final class Progress {
    private static final int DEFERRALS_MAX = 16;

    private record Inflight(long lastIndex, long bytes) {}

    final long peer;
    private final ReplicationLimits limits;
    private final Deque<Inflight> inflight = new ArrayDeque<>();
    private long inflightBytes;
    private long match;
    private long next;
    private boolean probing = true;
    private boolean probeSent;
    // The id of the leader's newest append request at the time when the follower last confirmed its match index. If the
    // follower rejects a later request at or below that index, it has lost entries.
    private long confirmedAt;
    // The id of the leader's newest append request at the time when the follower was last found to have lost entries.
    // Acknowledgements of requests up to this id may predate the loss.
    private long lostAt;
    // The match index at the time of the latest heartbeat reply.
    private long matchAtBeat = -1;
    // The last index of the first snapshot offered to the lagging follower, or 0 once it has caught up. The leader
    // defers the compaction of later entries.
    private long offered;
    // How many local snapshots have left entries in the log for this follower since its lag last shrank.
    private int deferrals;
    // The follower's smallest lag so far, in entries.
    private long smallestLag = Long.MAX_VALUE;
    /** Whether old entries are being read from storage for this follower. */
    boolean fetching;
    /** The tick at which the follower's last message of this term arrived. */
    long contact;
    /** The highest heartbeat round that the follower has answered. */
    long ackedRound;
    /** The heartbeat round in which the follower agreed that heartbeats stop while the group is idle, or 0. */
    long quiescedRound;

    Progress(long peer, ReplicationLimits limits, long next, long now) {
        this.peer = peer;
        this.limits = limits;
        this.next = next;
        this.contact = now;
    }

    long match() {
        return match;
    }

    long next() {
        return next;
    }

    long inflightBytes() {
        return inflightBytes;
    }

    boolean probing() {
        return probing;
    }

    /** Returns whether flow control allows another message. */
    boolean maySend() {
        if (fetching) {
            return false;
        }
        return probing
                ? !probeSent
                : inflight.size() < limits.inflightMessages() && inflightBytes < limits.inflightBytes();
    }

    /** Records that entries up to an index were sent. */
    void sent(long lastIndex, long bytes) {
        if (probing) {
            probeSent = true;
        } else {
            inflight.addLast(new Inflight(lastIndex, bytes));
            inflightBytes += bytes;
            next = lastIndex + 1;
        }
    }

    /**
     * Records that the follower was offered a snapshot that ends at {@code index}, so it will need the later entries.
     */
    void offered(long index) {
        if (offered == 0) {
            offered = index;
        }
    }

    /**
     * Returns the index up to which the leader may compact its log. This is {@code base}, or less if this follower is
     * catching up from a snapshot and still needs earlier entries. Without this limit, a busy leader would compact
     * those entries during each download, and the follower would never catch up. To bound the log, the limit is lifted
     * once the follower's lag has not shrunk for {@link #DEFERRALS_MAX} snapshots.
     */
    long compactionLimit(long base) {
        long from = Math.max(match, offered);
        if (offered == 0 || from >= base) {
            forgetOffer();
            return base;
        }
        long lag = base - from;
        deferrals = lag < smallestLag ? 1 : deferrals + 1;
        smallestLag = Math.min(smallestLag, lag);
        if (deferrals > DEFERRALS_MAX) {
            forgetOffer();
            return base;
        }
        return from;
    }

    private void forgetOffer() {
        offered = 0;
        resetDeferrals();
    }

    private void resetDeferrals() {
        deferrals = 0;
        smallestLag = Long.MAX_VALUE;
    }

    /** Records an acknowledgement up to an index. {@code requests} is the id of the newest request sent. */
    void matched(long index, long requests) {
        if (match < offered && index >= offered) {
            // The snapshot is installed. Ignore the lag that built up during the transfer.
            resetDeferrals();
        }
        match = Math.max(match, index);
        confirmedAt = requests;
        if (probing) {
            probing = false;
            probeSent = false;
            next = match + 1;
        }
        next = Math.max(next, match + 1);
        while (!inflight.isEmpty() && inflight.peekFirst().lastIndex <= match) {
            inflightBytes -= inflight.removeFirst().bytes;
        }
        check();
    }

    /**
     * Returns whether a rejected append should make the leader back up, rather than being ignored as stale. {@code
     * prevIndex} must be above the match index. While the leader probes for the last matching entry, it must also be
     * the index of the latest probe.
     */
    boolean rejectionCounts(long prevIndex) {
        return prevIndex > match && (!probing || prevIndex == next - 1);
    }

    /** Returns whether the rejection of a request shows that entries are gone which this follower had acknowledged. */
    boolean hasLost(long request, long prevIndex) {
        return prevIndex > 0 && prevIndex <= match && request > confirmedAt;
    }

    /**
     * Returns whether an acknowledgement may predate a loss of the follower's data. An acknowledgement with request id
     * 0 is never outdated: it reports a snapshot, which covers only committed entries.
     */
    boolean isOutdated(long request) {
        return request != 0 && request <= lostAt;
    }

    /**
     * Resets the match index because the follower has lost entries that it had acknowledged. {@code requests} is the id
     * of the newest append request sent so far.
     */
    void lost(long requests) {
        lostAt = requests;
        match = 0;
        offered = 0;
        matchAtBeat = -1;
    }

    /** Starts probing at the given index for the last entry on which the two logs agree. */
    void probe(long from) {
        probing = true;
        probeSent = false;
        next = Math.max(match + 1, from);
        inflight.clear();
        inflightBytes = 0;
        check();
    }

    /**
     * Allows the leader to repeat the append with which it looks for the last matching entry, because that message may
     * have been lost.
     */
    void retryProbe() {
        probeSent = false;
    }

    /** Records a heartbeat reply and returns whether the match index is unchanged since the previous reply. */
    boolean stalledSinceBeat() {
        boolean stalled = matchAtBeat == match;
        matchAtBeat = match;
        return stalled;
    }

    private void check() {
        Invariant.check(
                next > match,
                "S16",
                () -> "next index " + next + " is not above match index " + match + " for peer " + peer);
        Invariant.check(
                inflightBytes >= 0, "S22", () -> "negative bytes in flight: " + inflightBytes + " for peer " + peer);
    }
}
