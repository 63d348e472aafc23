package io.muster.node.snapshots;

import io.muster.node.env.NodeMetrics;
import io.muster.raft.SnapshotMark;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The state of a group's latest snapshot, shared by the applier that starts it and the thread that completes it. */
public final class SnapshotProgress {
    /** Counts completed and failed snapshots, on any thread. */
    final NodeMetrics metrics;

    /**
     * The latest durable snapshot, for as long as the log still keeps some of the entries that the snapshot covers.
     * Null once those entries have been released for deletion. The snapshot thread writes this field while a snapshot
     * is being taken; at other times the applier thread does.
     */
    public volatile @Nullable SnapshotMark tail;
    /** The number of entries covered by the snapshot that the log keeps for lagging followers. */
    public volatile long retain;
    /** Size of the latest snapshot in bytes. */
    public volatile long size;
    /** Whether the group's latest snapshot is still being written or synced by the snapshot thread. */
    public volatile boolean underway;
    /** The cause of the last failed snapshot, kept for the caller that requested it; null if there is none. */
    public volatile @Nullable Exception failure;

    /** When the latest snapshot was completed or abandoned. */
    public volatile long endedAt;

    private final LongSupplier nanoTime;

    public SnapshotProgress(NodeMetrics metrics, LongSupplier nanoTime) {
        this.metrics = metrics;
        this.nanoTime = nanoTime;
    }

    /** Records that the snapshot is durable or was abandoned. Thread-safe. */
    public void end() {
        endedAt = nanoTime.getAsLong();
        underway = false;
    }
}
