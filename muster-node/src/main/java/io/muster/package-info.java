/**
 * The core API: nodes, groups, state machines, configuration and exceptions. Start with {@link io.muster.MusterNode}.
 * It reaches the runtime only through {@code io.muster.spi}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster;

import org.jspecify.annotations.NullMarked;
