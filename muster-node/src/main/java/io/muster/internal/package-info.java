/**
 * The port through which the services, the CDI binding and the test kit reach what a node does not publish in its API.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.internal;

import org.jspecify.annotations.NullMarked;
