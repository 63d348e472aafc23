package io.muster.service.sharding;

import java.util.List;
import java.util.Optional;

/**
 * Where the shards live, as one node sees it.
 *
 * @param enabled whether this node has {@code muster.placement.enabled}; if not, every node holds every shard
 * @param settled whether no replica is moving or waiting to move, and no member is expected back
 * @param problem what keeps shards from their places, starting with an error code
 * @param nodes the members of the cluster, by id
 * @param shards all shards, in order
 */
public record PlacementStatus(
        boolean enabled,
        boolean settled,
        Optional<String> problem,
        List<NodeShards> nodes,
        List<ShardReplicas> shards) {
    /** Copies the lists. */
    public PlacementStatus {
        nodes = List.copyOf(nodes);
        shards = List.copyOf(shards);
    }
}
