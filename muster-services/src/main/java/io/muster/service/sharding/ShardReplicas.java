package io.muster.service.sharding;

import java.util.List;
import java.util.Optional;

/**
 * The nodes that hold one shard.
 *
 * @param name the name of its Raft group, such as {@code muster-shard-3}
 * @param leader the node that runs its work, if one is known
 * @param replicas the nodes that hold it and vote
 * @param learners the nodes that receive it without a vote, as during a move
 * @param bytes its estimated size; 0 if no replica has answered
 */
public record ShardReplicas(
        String name, Optional<String> leader, List<String> replicas, List<String> learners, long bytes) {
    /** Copies the lists. */
    public ShardReplicas {
        replicas = List.copyOf(replicas);
        learners = List.copyOf(learners);
    }
}
