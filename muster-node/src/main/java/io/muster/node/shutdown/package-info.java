/**
 * What a stopping node does so that the nodes that stay keep their quorum.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.shutdown;

import org.jspecify.annotations.NullMarked;
