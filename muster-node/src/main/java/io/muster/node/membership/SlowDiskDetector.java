package io.muster.node.membership;

import io.muster.duty.ConfinedTo;
import io.muster.raft.Status;
import java.time.Duration;
import java.util.function.LongPredicate;

/**
 * Detects whether a leader stores entries much later than a follower does. A leader applies an entry only after storing
 * it, so a slow disk on the leader delays every write. The detector times one entry at a time.
 */
@ConfinedTo("loop")
final class SlowDiskDetector {
    private static final long SLOW_NANOS = Duration.ofMillis(200).toNanos();

    /**
     * The factor by which the leader must be slower than a follower to count as slow. An entry may have to wait for one
     * sync before its own, so equal disks can differ by a factor of two.
     */
    private static final int RATIO = 4;

    /** Among equal disks whose syncs vary widely, a shorter series occurs by chance. */
    private static final int SAMPLES = 6;

    /** How long a disk counts as slow without a new sample. An idle group provides no samples. */
    private static final long VALID_NANOS = Duration.ofMinutes(5).toNanos();

    private final LongPredicate mayLead;
    private long last;
    // The index of the entry that is being timed, or 0.
    private long timed;
    private long appendedAt;
    private long peerNanos;
    private int slowSamples;
    private long sampledAt;

    /** Creates a detector that compares this node only with the voters that {@code mayLead} accepts. */
    SlowDiskDetector(LongPredicate mayLead) {
        this.mayLead = mayLead;
    }

    /** Starts or finishes the timing of an entry, according to the replica's current status. */
    void observe(Status seen, long now) {
        if (timed == 0 && seen.last() > Math.max(last, seen.durable())) {
            timed = seen.last();
            appendedAt = now;
            peerNanos = -1;
        }
        last = seen.last();
        if (timed == 0) {
            return;
        }
        if (peerNanos < 0 && seen.durable() < timed && isStoredByAPeer(seen)) {
            peerNanos = now - appendedAt;
        }
        if (seen.durable() >= Math.min(timed, last)) {
            timed = 0;
            judge(now - appendedAt, now);
        }
    }

    private boolean isStoredByAPeer(Status seen) {
        // This runs for most batches, so it allocates nothing.
        for (int i = 0; i < seen.peers().size(); i++) {
            Status.PeerStatus peer = seen.peers().get(i);
            if (peer.match() >= timed
                    && mayLead.test(peer.peer())
                    && seen.membership().electorate().contains(peer.peer())) {
                return true;
            }
        }
        return false;
    }

    /**
     * Records the time that this node took to store an entry. A follower has no peer to compare with, so it counts as
     * slow until its disk is fast again.
     */
    private void judge(long ownNanos, long now) {
        boolean outrun = peerNanos >= 0 && ownNanos >= RATIO * peerNanos;
        if (outrun && ownNanos < SLOW_NANOS && !isSlow(now)) {
            // One quick sync that a peer still outruns does not end a series.
            return;
        }
        slowSamples = ownNanos >= SLOW_NANOS && (outrun || isSlow(now)) ? Math.min(SAMPLES, slowSamples + 1) : 0;
        sampledAt = now;
    }

    /** Returns whether recent samples show a slow disk, so that this node should not lead. */
    boolean isSlow(long now) {
        return slowSamples == SAMPLES && now - sampledAt < VALID_NANOS;
    }
}
