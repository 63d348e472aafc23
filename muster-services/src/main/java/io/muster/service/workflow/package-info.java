/**
 * Durable workflows: code whose steps are recorded in the log, so that it continues on another node after a crash.
 * Start with {@link io.muster.service.workflow.Workflows}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.workflow;

import org.jspecify.annotations.NullMarked;
