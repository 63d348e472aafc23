/**
 * Calls in flight and the inbox of the event loop.
 *
 * <p>A caller's thread creates a call. The event loop or an applier completes it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.call;

import org.jspecify.annotations.NullMarked;
