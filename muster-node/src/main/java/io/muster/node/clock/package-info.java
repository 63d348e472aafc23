/**
 * The ticks of the Raft core, the time of day of a node, and the log times that are ahead of it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.clock;

import org.jspecify.annotations.NullMarked;
