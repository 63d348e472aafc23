/**
 * Stored schedules. The leader of a shard computes their occurrences. Applying the log entry that records an occurrence
 * also starts it.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.job.internal.schedule;

import org.jspecify.annotations.NullMarked;
