/**
 * Runs the executions of a shard on its leader, and writes their progress.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.workflow.internal.journal.worker;

import org.jspecify.annotations.NullMarked;
