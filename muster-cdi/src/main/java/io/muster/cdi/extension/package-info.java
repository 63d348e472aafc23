/**
 * The portable CDI extension: it registers beans and interceptors and ties the node to the container's life cycle.
 *
 * <p>The sub-packages are layered in this order, and each may use only earlier ones: {@code model}, {@code validation},
 * {@code replica}, {@code routing}.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension;

import org.jspecify.annotations.NullMarked;
