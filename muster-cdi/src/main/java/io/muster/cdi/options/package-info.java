/**
 * The state behind a block of {@code CallOptions}: its scope, and the use of its key.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.options;

import org.jspecify.annotations.NullMarked;
