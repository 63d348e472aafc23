/**
 * Background jobs, and stored schedules that start jobs and workflows. Start with {@link io.muster.service.job.Jobs}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.job;

import org.jspecify.annotations.NullMarked;
