/**
 * Code that runs on a caller's thread: group handles, reads, status and conditions.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.node.client;

import org.jspecify.annotations.NullMarked;
