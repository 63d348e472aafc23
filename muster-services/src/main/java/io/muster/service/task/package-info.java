/**
 * Runs singletons and schedules on the node that holds their lock.
 *
 * <p>This package is internal: it may change in any release.
 */
@NullMarked
package io.muster.service.task;

import org.jspecify.annotations.NullMarked;
