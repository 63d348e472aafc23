/**
 * Identity, addresses and liveness of this node and its peers.
 *
 * <p>The event loop owns this state. Other threads read published copies.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.node.peer;

import org.jspecify.annotations.NullMarked;
