package io.muster.snapshot;

import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The storage for a node's snapshots. It keeps the newest durable snapshot of each group, and older ones only while
 * they are being read. Their content is opaque to the store.
 *
 * <p>The node compacts its log only after {@link SnapshotWriter#commit} returns. The snapshot is then the only copy of
 * that data, so it must survive a crash and a power failure.
 *
 * <p>Implementations must be thread-safe. {@link #marks}, {@link #damage} and {@link #groups} must answer from memory,
 * because the event loop calls them; other methods may block on the disk. Any method throws
 * {@link java.io.UncheckedIOException} on an I/O error. After a {@link io.muster.log.NoSpaceException}, the node
 * retries later; after any other, it stops participating until it is restarted.
 *
 * <p>To implement a store, use {@link HeldSnapshots} to track snapshots and readers, and extend {@link SnapshotWriter}
 * and {@link SnapshotReader}, which handle chunks and checksums.
 * {@code io.muster.testing.storage.SnapshotStoreContract} tests an implementation.
 */
public interface SnapshotStore extends AutoCloseable {
    /** The default and maximum amount of snapshot content in one chunk: 1 MiB. */
    int CHUNK_BYTES_MAX = 1 << 20;

    /**
     * Opens the standard file-based store of a data directory. Deletes unfinished snapshots and verifies the header and
     * trailer of the others. Chunks are verified when they are read.
     *
     * <p>Damaged snapshots are neither deleted nor hidden; see {@link #damage}. A crash between committing a snapshot
     * and deleting its predecessor leaves both, until the next snapshot.
     *
     * @param device the data directory
     * @param clusterId cluster that this node belongs to
     * @param chunkBytes the chunk size for new snapshots, at most {@link #CHUNK_BYTES_MAX}
     * @return the store
     * @throws LogFailedException if a snapshot is of another cluster or written by a newer version
     */
    static SnapshotStore open(LogDevice device, UUID clusterId, int chunkBytes) {
        return SnapshotFiles.open(device, clusterId, chunkBytes);
    }

    /**
     * {@return the last log entry and membership of each of a group's snapshots, newest first} Snapshots that are known
     * to be damaged are omitted.
     *
     * @param group the group id
     */
    List<SnapshotMark> marks(int group);

    /**
     * Asks this store to compress the snapshots that it writes from now on. Readers must still get the original
     * content. The node calls this method at its start if {@code muster.snapshot.compression} is set.
     *
     * @param level 1 for the fastest compression to 9 for the smallest result
     * @return whether this store compresses; false by default
     */
    default boolean compress(int level) {
        return false;
    }

    /**
     * Returns the corruption that was found in a group's newest snapshot, if any. Before starting a replica from an
     * older snapshot in {@link #marks}, the caller must check that the log still has every entry after that snapshot.
     *
     * @param group the group id
     * @return the damage; empty if none is known or there is no snapshot
     */
    Optional<SnapshotDamagedException> damage(int group);

    /** {@return a copy of the ids of the groups that have a snapshot, damaged or not} */
    Set<Integer> groups();

    /**
     * Verifies a group's snapshots by reading them completely. Damaged ones are recorded and omitted from
     * {@link #marks}.
     *
     * @param group the group id
     * @return the first damage in each damaged snapshot
     */
    List<SnapshotDamagedException> check(int group);

    /**
     * Starts writing a snapshot of this node's own state.
     *
     * @param group the group id
     * @param mark the last log entry that the snapshot covers, and the group's members at that entry
     * @return a writer, which must be committed or closed
     */
    SnapshotWriter write(int group, SnapshotMark mark);

    /**
     * Starts receiving a snapshot from another node. Deletes any earlier partial download for the group.
     *
     * @param group the group id
     * @param mark the last entry and members of the snapshot
     * @param expected the length and checksum that the sender announced
     * @return a writer for the bytes in order, which must be committed or closed
     * @throws io.muster.log.NoSpaceException if there is not enough space; nothing was started
     */
    SnapshotWriter receive(int group, SnapshotMark mark, SnapshotContent expected);

    /**
     * Resumes a download that a lost connection or a restart interrupted.
     *
     * @param group the group id
     * @param mark the last log entry that the snapshot covers, and the group's members at that entry
     * @return a writer, or empty if no part of this snapshot is stored. Before writing, call {@link
     *     SnapshotWriter#recover()} until it returns false
     */
    Optional<SnapshotWriter> resume(int group, SnapshotMark mark);

    /**
     * Opens a snapshot, which is not deleted until the reader is closed.
     *
     * @param group the group id
     * @param last last entry that the snapshot covers
     * @return its content; empty if there is no such snapshot, or it is known to be damaged
     * @throws SnapshotDamagedException if it turns out to be damaged now
     */
    Optional<SnapshotReader> read(int group, EntryId last);

    /**
     * Deletes all snapshots and partial downloads of a group. Open readers can still read to the end.
     *
     * @param group the group id; no snapshot of it may be written during this call
     */
    void forget(int group);

    /**
     * Releases files and connections. Called after all writers and readers are closed; committed snapshots are already
     * durable. Further calls have no effect.
     */
    @Override
    void close();
}
