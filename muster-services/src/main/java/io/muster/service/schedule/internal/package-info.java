/**
 * The replicated progress of singletons and schedules, and the code that runs them on the holder of their lock.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.schedule.internal;

import org.jspecify.annotations.NullMarked;
