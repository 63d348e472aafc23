package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's replication state for one follower. {@code match < next} always holds (S16). While probing, the leader
 * sends one message at a time to find where the logs agree; afterwards it pipelines messages within a window.
 */
final class FollowerProgress {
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
    // The id of the last append request that the leader had sent when this follower's latest acknowledgement arrived.
    // Used to tell data loss from a delayed reply. If the follower rejects a request with a higher id because it lacks
    // an acknowledged entry, the follower has lost data.
    private long confirmedAt;
    // The id of the last append request that the leader had sent when it detected that this follower had lost entries.
    // The leader ignores acknowledgements of requests up to this id, because the follower may have sent them before the
    // loss.
    private long lostAt;
    // The match index at the time of the latest heartbeat reply.
    private long matchAtBeat = -1;
    // The last log index covered by the first snapshot that the leader offered to this lagging follower, or 0 once the
    // follower has caught up. The follower will need the entries after this index, so the leader postpones compacting
    // them.
    private long offered;
    // The number of times that the leader has postponed log compaction for this follower. The count restarts whenever
    // the follower's lag reaches a new minimum.
    private int deferrals;
    // The follower's smallest lag so far, in entries.
    private long smallestLag = Long.MAX_VALUE;
    /** Whether old entries are being read from storage for this follower. */
    boolean fetching;
    /** The tick at which the follower's last message of this term arrived. */
    long contact;
    /** The highest heartbeat round that the follower has answered. */
    long ackedRound;
    /** Whether the follower was among those whose answers completed the latest commit or heartbeat round. */
    boolean prompt;
    /** The heartbeat round in which the follower agreed that heartbeats stop while the group is idle, or 0. */
    long quiescedRound;

    FollowerProgress(long peer, ReplicationLimits limits, long next, long now) {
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

    /**
     * Returns whether the leader may send this follower another append now. It may not while too many appends or bytes
     * are unacknowledged, or while entries for the follower are being read from storage.
     */
    boolean maySend() {
        if (fetching) {
            return false;
        }
        return probing
                ? !probeSent
                : inflight.size() < limits.inflightMessages() && inflightBytes < limits.inflightBytes();
    }

    /** Records that the leader has sent this follower an append of the given size that ends at {@code lastIndex}. */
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
     * Returns the index up to which the leader may compact its log. The result is the requested index {@code base}, or
     * less if this follower is catching up from a snapshot.
     *
     * <p>The follower needs the entries that follow its snapshot. If a busy leader compacted them during each download,
     * the follower would never catch up. The log must not grow forever, though, so the leader stops keeping the entries
     * once the follower's lag has not shrunk for {@link #DEFERRALS_MAX} compactions.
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

    /** Returns whether this follower was offered a snapshot, and the leader keeps the later entries for it. */
    boolean isRestoring() {
        return offered != 0;
    }

    /** Returns whether this follower has answered within the election timeout. */
    boolean responds(ReplicaState state) {
        return contact + state.config.timing().electionTicks() > state.now();
    }

    private void forgetOffer() {
        offered = 0;
        resetDeferrals();
    }

    private void resetDeferrals() {
        deferrals = 0;
        smallestLag = Long.MAX_VALUE;
    }

    /**
     * Records that the follower has acknowledged the leader's log up to {@code index}. {@code requests} is the id of
     * the newest append request sent so far; only the rejection of a later request can prove that the follower lost
     * these entries.
     */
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
     * Returns whether the follower's rejection of an append is current, so that the leader should retry at a lower
     * index. {@code prevIndex} is the previous log index of the rejected request. The rejection is stale if the
     * follower has already acknowledged that index. While the leader searches for the last matching entry, the
     * rejection is also stale unless it is for the index being tried now.
     */
    boolean rejectionCounts(long prevIndex) {
        return prevIndex > match && (!probing || prevIndex == next - 1);
    }

    /**
     * Returns whether a rejected append proves that the follower has lost entries that it had acknowledged. {@code
     * request} is the id of that append, and {@code prevIndex} is its previous log index.
     */
    boolean hasLost(long request, long prevIndex) {
        return prevIndex > 0 && prevIndex <= match && request > confirmedAt;
    }

    /**
     * Returns whether the acknowledgement of the given append request must be ignored, because the follower may have
     * sent it before losing its data. Request id 0 acknowledges an installed snapshot. A snapshot holds only committed
     * entries, so that acknowledgement is always safe to accept.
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

    /**
     * Starts searching for the last entry on which the leader's and the follower's logs agree, beginning at index
     * {@code from}. The leader sends only one append at a time until that entry is found.
     */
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
