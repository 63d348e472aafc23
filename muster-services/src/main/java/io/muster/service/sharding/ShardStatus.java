package io.muster.service.sharding;

import java.util.Optional;

/**
 * A shard as one node sees it.
 *
 * @param name the name of its Raft group, such as {@code muster-shard-3}
 * @param shardGroup the name of its shard group
 * @param leader the node that runs its work, if one is known
 * @param bytes its estimated size; 0 if this node holds no replica. It includes its rows, which {@code
 *     muster.shard.max-bytes} limits, and each full 64 KiB of its idempotency keys, which have their own limit
 * @param outbox the number of messages that are on their way from it to other shards; 0 without a replica
 */
public record ShardStatus(String name, String shardGroup, Optional<String> leader, long bytes, int outbox) {}
