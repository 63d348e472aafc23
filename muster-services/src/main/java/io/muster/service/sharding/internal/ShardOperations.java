package io.muster.service.sharding.internal;

import io.muster.Backup;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;
import io.muster.internal.NodeInternals;
import io.muster.service.sharding.PlacementStatus;
import io.muster.service.sharding.ShardStatus;
import io.muster.service.sharding.Sharding;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;

/** Implements {@link Sharding}. */
record ShardOperations(Shards shards, ShardBalancer balancer, PlacementPlanner planner) implements Sharding {
    /**
     * The size of idempotency keys is rounded down to this unit, so that a shard without rows reports 0 although a few
     * keys remain.
     */
    private static final long KEY_UNIT = 64 << 10;

    private static final int WEIGHT_MAX = 1000;

    @Override
    public List<ShardStatus> status() {
        return shards.layout().all().stream()
                .map(id -> new ShardStatus(
                        id.name(),
                        id.group(),
                        shards.leader(id),
                        shards.bytes(id) + keyBytes(id),
                        shards.peek(id, state -> state.outbox().size(), 0)))
                .toList();
    }

    @Override
    public PlacementStatus placement() {
        return planner.status();
    }

    @Override
    public void setDraining(String node, boolean draining) {
        planner.drain(node, draining);
    }

    @Override
    public int weight() {
        return shards.node().config().client() ? 0 : balancer.weight();
    }

    @Override
    public void setWeight(int weight) {
        if (weight < 0 || weight > WEIGHT_MAX) {
            throw new IllegalArgumentException("a shard weight of " + weight + ": use 0 to " + WEIGHT_MAX);
        }
        if (shards.node().config().client()) {
            throw new ServiceException(
                    ServiceCodes.ROUTE_ON_CLIENT,
                    ServiceException.Reason.MISUSE,
                    "node '" + shards.node().id() + "' is a client and leads no shard: set the weight on a member");
        }
        balancer.setWeight(weight);
    }

    @Override
    public Backup backup(OutputStream out, Duration timeout) {
        return shards.node().administration().backup(out, timeout);
    }

    private long keyBytes(ShardId id) {
        return NodeInternals.of(shards.node()).keyBytes(id.name()) / KEY_UNIT * KEY_UNIT;
    }
}
