/**
 * Contract tests for the log, snapshot store and device of a custom {@link io.muster.spi.Storage}. Muster's built-in
 * storage passes the same tests.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.testing.storage;

import org.jspecify.annotations.NullMarked;
