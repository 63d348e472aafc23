/**
 * Implements topics: the group {@code muster-topics}, its consumers, change streams and the transient delivery.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.topic.internal;

import org.jspecify.annotations.NullMarked;
