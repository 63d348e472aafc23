/**
 * Detection of replicas whose results or state differ from those of their peers.
 *
 * <p>The checks run on the applier of their group. The Raft core is not involved: a diverged replica still has a
 * correct log, so it keeps voting and acknowledging.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.divergence;

import org.jspecify.annotations.NullMarked;
