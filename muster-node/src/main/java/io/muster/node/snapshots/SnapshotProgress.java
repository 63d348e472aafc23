package io.muster.node.snapshots;

import io.muster.codec.CopyBudget;
import io.muster.node.telemetry.NodeMetrics;
import io.muster.raft.SnapshotMark;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state of a group's latest snapshot, shared by the applier that starts it and the thread that completes it. */
public final class SnapshotProgress {
    /** The node's metrics, in which completed and failed snapshots are counted. Any thread may update them. */
    final NodeMetrics metrics;

    /**
     * The snapshot whose log compaction is not finished yet, or null if there is none. After a snapshot, the log keeps
     * some older entries for lagging followers. This field holds the snapshot until those entries may be deleted too.
     *
     * <p>The snapshot thread writes this field while a snapshot is being taken. At other times the thread that applies
     * entries does.
     */
    public volatile @Nullable SnapshotMark tail;
    /**
     * The number of log entries to keep before the snapshot's index when the log is compacted. They let a slightly
     * lagging follower catch up without downloading the snapshot.
     */
    public volatile long retain;
    /** Size of the latest snapshot in bytes. */
    public volatile long size;
    /** The bytes of all deltas since the latest snapshot. */
    volatile long deltaBytes;
    /** Whether the group's latest snapshot is still being written or synced by the snapshot thread. */
    public volatile boolean underway;
    /** The cause of the last failed snapshot, kept for the caller that requested it; null if there is none. */
    public volatile @Nullable Exception failure;

    /** The monotonic time in nanoseconds at which the group's latest snapshot was completed or abandoned. */
    public volatile long endedAt;

    /** Called when a snapshot ends, with its failure, or with null if the snapshot was stored. */
    public volatile Consumer<@Nullable Exception> listener = _ -> {};

    /** The heap that the snapshot's copy of the state holds until {@link #end}. */
    public final CopyBudget.Lease copy;

    private final LongSupplier nanoTime;

    public SnapshotProgress(NodeMetrics metrics, LongSupplier nanoTime) {
        this.metrics = metrics;
        this.copy = metrics.copyBudget().lease();
        this.nanoTime = nanoTime;
    }

    /** Ends a save that has stored a delta of the given size. The replica is not told, so the log keeps its entries. */
    void onDelta(int bytes) {
        long before = deltaBytes;
        deltaBytes = before + bytes;
        metrics.snapshotTaken(bytes);
        end();
    }

    /**
     * Marks the group's snapshot as no longer in progress, and records the time. Called when the snapshot is on disk or
     * writing it was abandoned. Thread-safe.
     */
    public void end() {
        copy.release();
        endedAt = nanoTime.getAsLong();
        underway = false;
    }

    /** Reports that the state could not be saved. */
    public void onFailure(Exception why) {
        listener.accept(why);
        // Only a snapshot ends the reports of this failure, so the next save must not be a delta.
        deltaBytes = Long.MAX_VALUE;
    }
}
