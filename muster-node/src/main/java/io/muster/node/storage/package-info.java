/**
 * The data directory, the log thread and the offline tools.
 *
 * <p>The thread {@code muster-log} owns the log. The thread {@code muster-bg} prepares and checks segments.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.storage;

import org.jspecify.annotations.NullMarked;
