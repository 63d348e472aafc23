package io.muster.service.queue.internal;

import io.muster.service.sharding.internal.PartContext;
import io.muster.service.sharding.internal.ShardId;
import java.util.List;

/**
 * A permit for a ticket.
 *
 * @param id the ticket
 * @param rated whether it counts against a rate, so that its holder must report when it has begun
 */
public record Grant(TicketId id, boolean rated) {
    /** Sends grants to the shard part that holds the tickets. It is called while a command is applied. */
    public interface Sender {
        /** Sends grants to the shard that holds their tickets. {@code context} belongs to the queue's home shard. */
        void send(PartContext<?> context, ShardId target, List<Grant> grants);
    }
}
