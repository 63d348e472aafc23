/**
 * The keys of the node, the catalog of all keys, and the parser behind {@link io.muster.MusterConfig}.
 *
 * <p>This package is internal.
 */
@NullMarked
package io.muster.config;

import org.jspecify.annotations.NullMarked;
