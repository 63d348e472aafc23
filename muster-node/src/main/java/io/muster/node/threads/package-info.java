/**
 * The threads and pools of a node, and {@code NodeEnvironment}, through which the simulator replaces them.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.threads;

import org.jspecify.annotations.NullMarked;
