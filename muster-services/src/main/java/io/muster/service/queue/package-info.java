/**
 * Queues that limit jobs, workflows and activities for the whole cluster. Start with {@link
 * io.muster.service.queue.Queues}.
 *
 * <p>This package is public API.
 */
@NullMarked
package io.muster.service.queue;

import org.jspecify.annotations.NullMarked;
