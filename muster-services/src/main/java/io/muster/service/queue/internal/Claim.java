package io.muster.service.queue.internal;

import io.muster.service.sharding.internal.ShardId;

/**
 * The place that some work asks for in a queue.
 *
 * @param queue the name of the queue; empty if the claim only passes its key and priority on
 * @param home the number of the shard that grants the queue's permits
 * @param key the queue key, or empty
 * @param priority higher ones go first
 */
public record Claim(String queue, int home, String key, int priority) {
    /** The type name that is hashed with a queue's name to find its home shard. Stored data depends on it. */
    public static final String HOME_TYPE = "muster queue";

    /** Interns the strings, because many claims of a backlog have the same ones. */
    public Claim {
        queue = queue.intern();
        key = key.intern();
    }

    QueueLane lane() {
        return new QueueLane(queue, key);
    }

    ShardId homeShard() {
        return new ShardId(ShardId.DEFAULT_GROUP, home);
    }
}
