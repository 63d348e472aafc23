/**
 * The state behind a block of {@code CallOptions}: its scope, and the use of its key by beans and services.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.options;

import org.jspecify.annotations.NullMarked;
