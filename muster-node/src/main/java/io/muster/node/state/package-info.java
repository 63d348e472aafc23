/**
 * The applier threads and the replicated state that they own.
 *
 * <p>An applier holds a group's write lock while it applies a batch. Queries share the read lock.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.state;

import org.jspecify.annotations.NullMarked;
