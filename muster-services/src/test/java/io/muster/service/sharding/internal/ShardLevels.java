package io.muster.service.sharding.internal;

import io.muster.MusterNode;
import io.muster.service.internal.ServiceGroup;
import io.muster.service.internal.ServiceState;
import java.util.List;

/** Raises a shard that an absent member holds at level 1, as an earlier version would have done. */
public final class ShardLevels {
    private ShardLevels() {}

    public static void raise(MusterNode node, int shard, int level) {
        ShardId id = new ShardId(ShardId.DEFAULT_GROUP, shard);
        var codec = new ServiceState<>("shard", ShardCommand.class, ShardReply.class, new ShardState(id, List.of()));
        new ServiceGroup<>(node, id.name(), codec).call(new ShardCommand.Upgrade(level));
    }
}
