/**
 * The parts of a running node, for the code that acts on all its groups.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.components;

import org.jspecify.annotations.NullMarked;
