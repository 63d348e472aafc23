/**
 * The access of the management routes to the state of a local replica.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.inspect;

import org.jspecify.annotations.NullMarked;
