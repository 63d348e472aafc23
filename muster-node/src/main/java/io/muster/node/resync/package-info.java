/**
 * How a replica takes the state of another: it fetches a snapshot through the disk, and restores it. The repair of a
 * replica that differs, the recovery from a failed write, a standby and an operator's choice all use {@link
 * io.muster.node.resync.Resync}.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.resync;

import org.jspecify.annotations.NullMarked;
