/**
 * The system properties that adapt tests to the speed of the machine and to the time available.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.testing.scale;

import org.jspecify.annotations.NullMarked;
