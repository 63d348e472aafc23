/**
 * Keeps bursts of activities from exhausting the connection pool of the application.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.workflow.internal.throttle;

import org.jspecify.annotations.NullMarked;
