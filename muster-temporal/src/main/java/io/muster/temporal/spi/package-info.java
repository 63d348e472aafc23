/**
 * The hook for the connection to Temporal.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.temporal.spi;

import org.jspecify.annotations.NullMarked;
