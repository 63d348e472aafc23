/**
 * Requests between nodes, outside the log. The event loop owns the open requests; handlers and callers run elsewhere.
 *
 * <p>This package is internal.
 *
 * <p>This package belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.request;

import org.jspecify.annotations.NullMarked;
