/**
 * The commands and replies of the group {@code muster-locks}. Locks, singletons and schedules share that group, so that
 * one apply can check the token of a lock and change the progress of a schedule.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.internal.coordination;

import org.jspecify.annotations.NullMarked;
