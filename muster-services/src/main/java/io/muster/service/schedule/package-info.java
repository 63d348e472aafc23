/**
 * Singletons and schedules: code that runs on one node of the cluster.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.schedule;

import org.jspecify.annotations.NullMarked;
