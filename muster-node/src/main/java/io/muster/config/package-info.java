/**
 * The keys of the node, the catalog of all keys, and the parser behind {@link io.muster.MusterConfig}.
 *
 * <p>The API and this package depend on each other, because the released {@code MusterConfig} and {@code ConfigKeys}
 * hold both the value types and the entry points. This package uses only their values and constants. Its own classes
 * form no cycle.
 *
 * <p>This package is internal.
 *
 * <p>This package belongs to the node's API layer.
 */
@NullMarked
package io.muster.config;

import org.jspecify.annotations.NullMarked;
