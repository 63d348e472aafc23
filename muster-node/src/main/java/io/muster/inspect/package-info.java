/**
 * Interfaces through which the management routes read a local replica's state, and the services read peer records.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.inspect;

import org.jspecify.annotations.NullMarked;
