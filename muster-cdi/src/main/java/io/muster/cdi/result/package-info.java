/**
 * The forms in which a bean returns results that the codec cannot encode by their declared type.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.cdi.result;

import org.jspecify.annotations.NullMarked;
