/**
 * Thread-local scopes that tell what the calling thread does: it applies an entry, probes a class, or carries out
 * accepted work.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's storage layer.
 */
@NullMarked
package io.muster.scope;

import org.jspecify.annotations.NullMarked;
