/**
 * Lets the replicas of a group take turns for large snapshots, while the others serve the calls.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.turns;

import org.jspecify.annotations.NullMarked;
