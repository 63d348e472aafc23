/**
 * The caller's side of a call to a replicated bean.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.extension.routing;

import org.jspecify.annotations.NullMarked;
