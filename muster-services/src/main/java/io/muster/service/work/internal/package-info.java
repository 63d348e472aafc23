/**
 * Assembles the workflows, queues, jobs and stored schedules of a node into one service.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.work.internal;

import org.jspecify.annotations.NullMarked;
