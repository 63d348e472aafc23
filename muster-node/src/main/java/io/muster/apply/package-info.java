/**
 * Applies committed entries: detects duplicates, applies each command once and stores its result.
 *
 * <p>Everything here is a function of the log, without clocks, I/O or threads. The caller owns the state; on a node
 * that is the group's applier. The simulator runs the same classes. Values that replicas must agree on are constants or
 * are stored in the entry, never taken from a node's configuration: nodes with different settings must still evict the
 * same records at the same index.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.apply;

import org.jspecify.annotations.NullMarked;
