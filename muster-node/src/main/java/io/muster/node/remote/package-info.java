/**
 * Runs a read on another node: for a client, for a standby, and for a replica that is writing a large snapshot.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.remote;

import org.jspecify.annotations.NullMarked;
