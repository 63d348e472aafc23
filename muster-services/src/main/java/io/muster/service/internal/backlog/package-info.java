/**
 * The events, messages and jobs that the writes of beans have produced, until they have reached their service.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.internal.backlog;

import org.jspecify.annotations.NullMarked;
