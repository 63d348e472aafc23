/**
 * Cluster formation and repair before the log opens.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.bootstrap;

import org.jspecify.annotations.NullMarked;
