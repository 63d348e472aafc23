/**
 * The delivery of cluster events to listeners, and of notices to subscribers.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.events;

import org.jspecify.annotations.NullMarked;
