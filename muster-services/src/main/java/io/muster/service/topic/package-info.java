/**
 * Typed publish and subscribe across the cluster: durable topics on the log, and transient topics outside it.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.topic;

import org.jspecify.annotations.NullMarked;
