/**
 * File operations of the test kit and the benchmarks.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.testing.files;

import org.jspecify.annotations.NullMarked;
