package io.muster.raft;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The leader's replication state for one follower. {@code match < next} always holds (S16). While probing, the leader
 * sends one message at a time to find where the logs agree; afterwards it pipelines messages within a window.
 */
final class Progress {
    private static final int KEPT_MAX = 16;

    private record Inflight(long lastIndex, long bytes) {}

    final long peer;
    private final ReplicationLimits limits;
    private final Deque<Inflight> inflight = new ArrayDeque<>();
    private long inflightBytes;
    private long match;
    private long next;
    private boolean probing = true;
    private boolean probeSent;
    // number of the newest request when the match was last confirmed: later ones find at least that much there
    private long confirmedAt;
    // number of the newest request when it was last found to have lost entries
    private long lostAt;
    // match at the latest answer to a heartbeat
    private long matchAtBeat = -1;
    // end of the first snapshot that it was offered, 0 once it was level again
    private long offered;
    // how many snapshots were taken while the log was kept for it, since it has last come closer
    private int kept;
    // how little it has lacked so far
    private long least = Long.MAX_VALUE;
    /** A read of old entries for this follower is under way. */
    boolean fetching;
    /** Tick of the last message of this term. */
    long contact;
    /** Highest confirmation round that it has answered. */
    long ackedRound;
    /** The round after which it rests, 0 if it does not. */
    long restedRound;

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

    /** Whether another message may leave. */
    boolean maySend() {
        if (fetching) {
            return false;
        }
        return probing
                ? !probeSent
                : inflight.size() < limits.inflightMessages() && inflightBytes < limits.inflightBytes();
    }

    /** A message with entries up to an index left. */
    void sent(long lastIndex, long bytes) {
        if (probing) {
            probeSent = true;
        } else {
            inflight.addLast(new Inflight(lastIndex, bytes));
            inflightBytes += bytes;
            next = lastIndex + 1;
        }
    }

    /** A snapshot is on offer: it will need what comes after that. */
    void offered(long index) {
        if (offered == 0) {
            offered = index;
        }
    }

    /**
     * Where the log may begin for its sake. Whoever fetches a snapshot under load would find the log begun anew each
     * time; but a log must end somewhere, so it has to begin again if it has come no closer in {@link #KEPT_MAX}
     * snapshots.
     *
     * @param base where the log would begin
     */
    long keeps(long base) {
        long from = Math.max(match, offered);
        if (offered == 0 || from >= base) {
            forgetOffer();
            return base;
        }
        long lacks = base - from;
        kept = lacks < least ? 1 : kept + 1;
        least = Math.min(least, lacks);
        if (kept > KEPT_MAX) {
            forgetOffer();
            return base;
        }
        return from;
    }

    private void forgetOffer() {
        offered = 0;
        stay();
    }

    private void stay() {
        kept = 0;
        least = Long.MAX_VALUE;
    }

    /** The follower holds everything up to an index durably; so many requests had been sent when that was heard. */
    void matched(long index, long requests) {
        if (match < offered && index >= offered) {
            // it has the snapshot; how far the end has moved away meanwhile is not its fault
            stay();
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
     * Whether a rejection of this previous index is news: it is above what matched, and the answer to the open
     * question.
     */
    boolean rejectionCounts(long prevIndex) {
        return prevIndex > match && (!probing || prevIndex == next - 1);
    }

    /** Whether the rejection of a request shows that entries are gone which this follower had acknowledged. */
    boolean hasLost(long request, long prevIndex) {
        return prevIndex > 0 && prevIndex <= match && request > confirmedAt;
    }

    /**
     * Whether an acknowledgement may predate a loss of the follower's data. One without a request id reports a
     * snapshot, and so covers only committed entries.
     */
    boolean isOutdated(long request) {
        return request != 0 && request <= lostAt;
    }

    /** What it had acknowledged counts no more; so many requests had been sent when that was found. */
    void lost(long requests) {
        lostAt = requests;
        match = 0;
        offered = 0;
        matchAtBeat = -1;
    }

    /** Starts to look for the place where the logs agree, at an index. */
    void probe(long from) {
        probing = true;
        probeSent = false;
        next = Math.max(match + 1, from);
        inflight.clear();
        inflightBytes = 0;
        check();
    }

    /** The last probe may be lost: another may leave. */
    void retryProbe() {
        probeSent = false;
    }

    /** A heartbeat came back: whether nothing has been acknowledged since the one before. */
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
