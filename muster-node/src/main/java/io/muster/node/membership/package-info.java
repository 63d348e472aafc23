/**
 * Reconfiguration of groups and leadership transfer.
 *
 * <p>All classes run on the event loop.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.membership;

import org.jspecify.annotations.NullMarked;
