/**
 * Adapts a typed {@link io.muster.StateMachine} to a command handler, with its codecs, its state and its queries.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's runtime layer.
 */
@NullMarked
package io.muster.apply.typed;

import org.jspecify.annotations.NullMarked;
