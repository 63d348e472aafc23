/**
 * Takes a backup of a running cluster.
 *
 * <p>{@code OnlineBackup} finds a consistent cut of all groups, and streams their snapshots. {@code RemoteSnapshots}
 * fetches those of placed shards from the {@code SnapshotLender} of another node. A restore is part of the first start
 * of a node: see {@code storage.StagedBackup} and {@code bootstrap.RestoreFormation}.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.backup;

import org.jspecify.annotations.NullMarked;
