/**
 * The measurement of the heap, and its exchange between the members.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.heap;

import org.jspecify.annotations.NullMarked;
