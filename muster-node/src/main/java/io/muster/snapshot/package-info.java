/**
 * Snapshot storage and the download protocol.
 *
 * <p>A {@link io.muster.snapshot.SnapshotStore} returns exactly the bytes that were written, or throws an exception
 * that locates the damage. {@code SnapshotFiles} stores them in the directory {@code snap}: a snapshot is written under
 * a temporary name, fsynced and renamed, and is valid once the directory is fsynced. Only then is its predecessor
 * deleted. {@code SnapshotDownload} decides which chunks to request from a peer, and when.
 *
 * <p><b>Threads.</b> A store is thread-safe and blocks on the disk, so the event loop may only ask which snapshots
 * exist. A writer, reader or download is used by one thread at a time. The package starts no threads.
 *
 * <p><b>Format.</b> {@code SnapshotHeader} and the page {@code file-format.md} document it. Files are accessed through
 * {@link io.muster.log.LogDevice}, so the simulator can run this code on a disk that loses and tears writes.
 *
 * <p>This package is internal, except for these types, which are public API: {@link io.muster.snapshot.SnapshotStore},
 * {@link io.muster.snapshot.SnapshotReader}, {@link io.muster.snapshot.SnapshotWriter},
 * {@link io.muster.snapshot.SnapshotContent}, {@link io.muster.snapshot.SnapshotDamagedException} and
 * {@link io.muster.snapshot.HeldSnapshots}.
 *
 * <p>This package belongs to the node's storage layer.
 */
@NullMarked
package io.muster.snapshot;

import org.jspecify.annotations.NullMarked;
