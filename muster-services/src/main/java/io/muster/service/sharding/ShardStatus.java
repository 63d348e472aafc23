package io.muster.service.sharding;

import java.util.Optional;

/**
 * A shard as one node sees it.
 *
 * @param name the name of its Raft group, such as {@code muster-shard-3}
 * @param shardGroup the name of its shard group
 * @param leader the node that runs its work, if one is known
 * @param bytes its estimated size, which {@code muster.shard.max-bytes} limits; 0 if this node holds no replica
 * @param outbox the number of messages that are on their way from it to other shards; 0 without a replica
 */
public record ShardStatus(String name, String shardGroup, Optional<String> leader, long bytes, int outbox) {}
