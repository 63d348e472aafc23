/**
 * Routing, retrying and batching of writes.
 *
 * <p>All classes run on the event loop.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.write;

import org.jspecify.annotations.NullMarked;
