/**
 * Declares each error code once. The manual's pages on errors and on deployment problems explain them, and a test
 * compares those pages with this package. A released code never changes, and a new meaning gets a new code.
 *
 * <p>This package is internal: it may change in any version. It belongs to the node's storage layer, so that all layers
 * can use it.
 */
@NullMarked
package io.muster.codes;

import org.jspecify.annotations.NullMarked;
