/**
 * Saving, serving and fetching snapshots.
 *
 * <p>The thread {@code muster-snapshot} owns all transfers and makes snapshots durable.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.snapshots;

import org.jspecify.annotations.NullMarked;
