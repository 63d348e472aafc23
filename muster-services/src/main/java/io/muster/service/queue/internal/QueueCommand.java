package io.muster.service.queue.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import io.muster.service.queue.QueueLimits;
import org.jspecify.annotations.Nullable;

/** The commands of the queue part of a shard. All need command level 2. */
public sealed interface QueueCommand {
    /** Stores the limits that the shard's leader or the caller has in its configuration. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Configure(String queue, QueueLimits limits) implements QueueCommand {}

    /** Sets an operator's limits, or removes them. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record SetLimits(String queue, @Nullable QueueLimits limits) implements QueueCommand {}

    /** Begins or ends a pause. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Pause(String queue, boolean paused) implements QueueCommand {}

    /** Removes a queue without tickets. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Delete(String queue) implements QueueCommand {}

    /**
     * Adds a ticket, unless it is known. {@code granted} says that the ticket already has a permit, whose grant the
     * queue's home shard may have lost in a recovery.
     */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Offer(TicketId id, Claim claim, long order, boolean granted) implements QueueCommand {}

    /** Reports that the holder of a permit that counts against a rate has begun. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Begun(TicketId id) implements QueueCommand {}

    /** Removes a ticket, whether it waits or has a permit. */
    @Added(level = Levels.JOBS_AND_RETRIES)
    record Release(TicketId id, boolean neverBegun) implements QueueCommand {}

    /** The reply to a command. */
    enum Reply {
        OK,
        UNKNOWN,
        IN_USE,
        TOO_MANY
    }
}
