package io.muster.service.queue.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The slots of a queue, or of one of its keys, while work waits because all are taken.
 *
 * @param queue the queue
 * @param key the queue key whose own limit is reached, or null for the limit of the queue
 * @param holders the tickets that have the slots
 */
public record HeldSlots(String queue, @Nullable String key, List<TicketId> holders) {}
