/**
 * The named queries with which a node reads a group of which it has no replica.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.internal.query;

import org.jspecify.annotations.NullMarked;
