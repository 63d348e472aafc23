/**
 * Moves a group from one release of the application to the next. {@link io.muster.release} has the rules of a switch;
 * this package proposes its steps, keeps a standby useful, and tells operators what happens.
 *
 * <p>No node coordinates the others. Each {@link io.muster.node.release.ReleaseAgent} compares the log with what its
 * node runs, and proposes the entry that is missing until the log shows it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.release;

import org.jspecify.annotations.NullMarked;
