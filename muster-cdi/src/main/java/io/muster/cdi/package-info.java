/**
 * Annotations for replicated beans, and injectable views of the cluster.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.cdi;

import org.jspecify.annotations.NullMarked;
