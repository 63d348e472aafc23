/**
 * Makes calls of replicated beans fail if the extension is not running. This is the only package of the module in which
 * the container discovers beans itself.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.guard;

import org.jspecify.annotations.NullMarked;
