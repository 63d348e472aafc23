/**
 * Assembly and life cycle of a node.
 *
 * <p>This package builds a node from its sub-packages. The page {@code architecture.md} lists them in the order in
 * which they may use each other.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node;

import org.jspecify.annotations.NullMarked;
