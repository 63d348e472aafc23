/**
 * The core API: nodes, groups, state machines, configuration and exceptions. Start with {@link io.muster.MusterNode}.
 * It reaches the runtime only through {@code io.muster.spi}.
 *
 * <p>This package is public API.
 *
 * <p>This package belongs to the node's API layer.
 */
@NullMarked
package io.muster;

import org.jspecify.annotations.NullMarked;
