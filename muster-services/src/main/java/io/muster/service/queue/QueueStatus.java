package io.muster.service.queue;

import java.time.Instant;
import java.util.Optional;

/**
 * The state of a queue.
 *
 * @param name its name
 * @param limits the limits in force; empty if work names the queue, but nothing has declared it. Such work waits
 * @param overridden whether {@link Queues#setLimits} has replaced the configured limits
 * @param paused whether it is paused
 * @param waiting the work that waits for a slot, without work whose delay has not ended
 * @param running the slots in use
 * @param oldest when the longest wait began; empty if nothing waits
 */
public record QueueStatus(
        String name,
        Optional<QueueLimits> limits,
        boolean overridden,
        boolean paused,
        long waiting,
        long running,
        Optional<Instant> oldest) {}
