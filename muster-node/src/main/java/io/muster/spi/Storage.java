package io.muster.spi;

import io.muster.log.LogDevice;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.snapshot.SnapshotStore;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The extension point for a node's durable storage. Pass an implementation to
 * {@link io.muster.MusterNode.Builder#storage} or provide it as a CDI bean. Each method replaces one part; the others
 * keep the standard implementation.
 *
 * <p>{@code muster.data.dir} is still required: it holds the node's identity and is locked while the node runs. Always
 * copy and restore the log and the directory together, or the node may vote twice in a term.
 *
 * <p>An instance may serve several nodes in sequence. Its methods are called on the thread that starts the node.
 */
public interface Storage {
    /** The standard storage, which keeps log segments and snapshots as files in {@code muster.data.dir}. */
    Storage STANDARD = new Storage() {};

    /**
     * Returns the device for the files of the data directory: identity and node metadata, the log unless {@link #log}
     * supplies one, and the snapshots unless {@link #snapshots} does. Wrap the standard device to encrypt the files or
     * to store {@code snap/} elsewhere. Muster adds checksums and detects incomplete files after a crash, so the device
     * need not. {@code io.muster.testing.storage.LogDeviceContract} tests an implementation.
     *
     * @param standard the device for the directory in the file system
     * @return a device for the same files on every call; this method is called several times per start
     */
    default LogDevice files(LogDevice standard) {
        return standard;
    }

    /**
     * Opens a custom log. {@code io.muster.testing.storage.LogStoreContract} tests an implementation.
     *
     * @param owner the node that owns the log. Reject a log of another owner with a
     *     {@link io.muster.log.LogFailedException} that says so, because two nodes that share a log vote as one
     * @param directory {@code muster.data.dir}, which exists and is locked for this node. The log may be stored in it,
     *     next to {@code log/} and {@code snap/}
     * @return the open log, which the node closes, or empty to use segments in {@link #files}
     */
    default Optional<LogStore> log(LogOwner owner, Path directory) {
        return Optional.empty();
    }

    /**
     * Opens a custom snapshot store, after the log. {@code io.muster.testing.storage.SnapshotStoreContract} tests an
     * implementation.
     *
     * <p>The log depends on the snapshots, even if only one of the two is custom: it discards the entries that a
     * committed snapshot covers. A snapshot must therefore be durable when its commit returns, and be kept until there
     * is a newer one. Copy and restore both together.
     *
     * @param owner the node that owns the snapshots. Reject those of another cluster with a
     *     {@link io.muster.log.LogFailedException} that says so, because a node restored from them returns wrong
     *     results permanently. Nodes must not share a store, because each deletes the snapshots that it no longer needs
     * @param directory {@code muster.data.dir}, as for {@link #log}
     * @return the open store, which the node closes; empty for {@code snap/} in {@link #files}
     */
    default Optional<SnapshotStore> snapshots(LogOwner owner, Path directory) {
        return Optional.empty();
    }
}
