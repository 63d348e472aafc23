/**
 * Retains past entries and snapshots, lists their writes, and rebuilds a past state from them.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.history;

import org.jspecify.annotations.NullMarked;
