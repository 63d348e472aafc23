/**
 * Saves {@link io.muster.ObjectGraph} fields with Eclipse Serializer.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.serializer.eclipse;

import org.jspecify.annotations.NullMarked;
