/**
 * Bounds the activities that run on a node, and keeps their bursts from exhausting the application's connection pool.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal.throttle;

import org.jspecify.annotations.NullMarked;
