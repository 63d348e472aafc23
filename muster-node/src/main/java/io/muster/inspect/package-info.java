/**
 * The access of the management routes to the state of a local replica, and of the services to the records of peers.
 *
 * <p>This package is internal: it may change in any release. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.inspect;

import org.jspecify.annotations.NullMarked;
