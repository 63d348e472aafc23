/**
 * Queues. Waiting work has a ticket in its own shard, and the home shard of its queue grants the permits.
 *
 * <p>This package is internal: it may change in any version.
 */
@NullMarked
package io.muster.service.queue.internal;

import org.jspecify.annotations.NullMarked;
