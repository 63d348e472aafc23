/**
 * The command line {@code muster}.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cli;

import org.jspecify.annotations.NullMarked;
