/**
 * The event loop, one driver for each group, and pending reads.
 *
 * <p>The thread {@code muster-loop} owns the sockets and the Raft replicas. It talks to other threads only through
 * mailboxes.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.loop;

import org.jspecify.annotations.NullMarked;
