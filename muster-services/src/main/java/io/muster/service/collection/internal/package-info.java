/**
 * The state of the group {@code muster-data}, and the collections that are views of it.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.collection.internal;

import org.jspecify.annotations.NullMarked;
