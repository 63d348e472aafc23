/**
 * Stored schedules. The leader of a shard computes their occurrences, and apply starts each in the same entry.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.job.internal.schedule;

import org.jspecify.annotations.NullMarked;
