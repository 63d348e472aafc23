/**
 * What a node reports about its health and its failures, whichever HTTP server or container publishes it.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.status;

import org.jspecify.annotations.NullMarked;
