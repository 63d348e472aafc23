package io.muster.node.divergence;

import io.muster.duty.ConfinedTo;
import java.util.function.LongSupplier;

/**
 * Predicts for how long a recurring task, such as a digest or a snapshot, holds the applier, and decides whether that
 * is worth a turn. The size of the state decides only until a state of about that size has been measured.
 */
@ConfinedTo("apply")
public final class PauseEstimate {
    /** The longest pause that disturbs callers less than moving the leadership and the reads does. */
    private static final long BRIEF_NANOS_MAX = 100_000_000L;

    /** The number of long pauses in a row that code which is not yet compiled does not explain. */
    private static final int CERTAIN_COUNT = 3;

    /** The single pause that such code does not explain. */
    private static final long CERTAIN_NANOS = 10 * BRIEF_NANOS_MAX;

    /** The factor by which a state may grow before its measurement is out of date. */
    private static final int GROWTH_MAX = 4;

    /** A size that explains no pause. The application's own code may handle data that Muster does not see. */
    private static final long BYTES_MIN = 1 << 20;

    private final LongSupplier size;
    private final double byteNanos;
    private final long unseenNanos;
    private long bytes = BYTES_MIN;
    private long measuredBytes;
    private long measured;
    private int longPauses;

    private PauseEstimate(LongSupplier size, double byteNanos, long unseenNanos) {
        this.size = size;
        this.byteNanos = byteNanos;
        this.unseenNanos = unseenNanos;
    }

    /** Returns an estimate for digests. It assumes a fast machine, so that a doubtful state is measured. */
    static PauseEstimate ofDigests(LongSupplier size) {
        return new PauseEstimate(size, 0.5, 0);
    }

    /**
     * Returns an estimate for the snapshots that the codec finds too large to copy. If {@code size} does not explain
     * that, the state may have any size, and is measured during a turn.
     */
    public static PauseEstimate ofLargeSnapshots(LongSupplier size) {
        return new PauseEstimate(size, 1.5, CERTAIN_NANOS);
    }

    /** Estimates the size again, because the state may have changed. */
    public void resize() {
        bytes = Math.max(BYTES_MIN, size.getAsLong());
    }

    /** Records a pause. Disturbances only lengthen a pause, so a brief one counts at once. */
    public void record(long nanos) {
        longPauses = nanos > BRIEF_NANOS_MAX ? longPauses + 1 : 0;
        boolean credible = isLong() || longPauses >= CERTAIN_COUNT || nanos > CERTAIN_NANOS;
        measured = credible ? nanos : Math.min(nanos, BRIEF_NANOS_MAX);
        measuredBytes = bytes;
    }

    long nanos() {
        if (bytes > GROWTH_MAX * measuredBytes) {
            return Math.max(measured, bytes == BYTES_MIN ? unseenNanos : (long) (byteNanos * bytes));
        }
        return (long) (measured * Math.min(1, (double) bytes / measuredBytes));
    }

    /** Returns whether other replicas should serve the callers during the next pause. */
    public boolean isLong() {
        return nanos() > BRIEF_NANOS_MAX;
    }
}
