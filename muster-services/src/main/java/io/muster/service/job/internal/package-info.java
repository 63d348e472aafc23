/**
 * Jobs, each of which is a workflow of one activity.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.job.internal;

import org.jspecify.annotations.NullMarked;
