package io.muster.node.backup;

import io.muster.Backup;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The snapshot of one group in one attempt at a backup, on this node or another. The methods are used in order. */
interface GroupSnapshot {
    /** Returns the name of the group. */
    String name();

    /**
     * Prepares the replica to take a snapshot with {@link #capture}. The future completes when the replica has applied
     * the committed entries and has finished writing any earlier snapshot.
     */
    CompletableFuture<?> prepare();

    /**
     * Returns the group's commit index, confirmed by a quorum. The group had exactly this commit index at some moment
     * between the call and the completion of the future.
     */
    CompletableFuture<Long> commitIndex(Duration timeout);

    /**
     * Requests a snapshot of the state at a log index. Once the future is complete, writes may resume without affecting
     * the snapshot.
     */
    CompletableFuture<?> capture(long index);

    /**
     * Returns the snapshot's description once the snapshot is durable and open for reading, and null until then.
     *
     * @throws BackupCall.RetryException if the state at the index passed to {@link #capture} is no longer available
     */
    Backup.@Nullable Part poll();

    /**
     * Writes the bytes of this snapshot to {@code out}. Must be called only after {@link #poll} has returned {@code
     * part}.
     */
    void copy(Backup.Part part, OutputStream out) throws IOException;

    /** Closes the snapshot, or cancels the request for it if it has not been taken yet. May be called at any time. */
    void close();
}
