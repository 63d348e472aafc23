package io.muster.node.write;

import io.muster.duty.ConfinedTo;
import java.time.Duration;

/**
 * Bounds the bytes that a leader has proposed but not committed, by the time that the disks and the network take.
 *
 * <p>It times the open bytes again and again, and scales them to the target. Groups that share a disk all see its
 * delay, so they need no common account.
 */
@ConfinedTo("loop")
final class StorageWindow {
    private static final long BYTES_MIN = 128 << 10;

    /** A leader steps down if its disk takes an election timeout, so the target stays well below that. */
    private static final int TARGETS_PER_ELECTION = 6;

    private final long targetNanos;
    private long limit = 8 * BYTES_MIN;
    private long open;
    private long commitNanos;

    // The bytes that are being timed, how many of them are still open, and since when.
    private long timed;
    private long timedOpen;
    private long timedSince;

    StorageWindow(Duration election) {
        this.targetNanos = Math.max(ApplyWindow.WORK_NANOS, election.toNanos() / TARGETS_PER_ELECTION);
    }

    void onProposed(int bytes) {
        open += bytes;
    }

    void onCommitted(long bytes, long now) {
        open = Math.max(0, open - bytes);
        timedOpen -= bytes;
        if (timed > 0 && timedOpen <= 0) {
            long took = Math.max(1, now - timedSince);
            long fitting = (long) ((double) timed * (double) targetNanos / (double) took);
            // A few bytes in a short time show only the latency, and no limit of the bandwidth.
            limit = Math.max(took > targetNanos ? BYTES_MIN : limit, fitting);
            commitNanos = Math.min(took, targetNanos);
            timed = 0;
        }
    }

    /** Begins to time the open bytes, unless that is under way. Without proposals, the rest has been refused. */
    void measure(boolean hasProposals, long now) {
        if (!hasProposals) {
            open = 0;
            timed = 0;
        } else if (timed == 0) {
            timed = open;
            timedOpen = open;
            timedSince = now;
        }
    }

    /** Returns the latest time from a proposal to its commit, and at most the target. */
    long commitNanos() {
        return commitNanos;
    }

    boolean isFull(long now) {
        boolean late = timed > 0 && now - timedSince > targetNanos;
        return open >= (late ? BYTES_MIN : limit);
    }
}
