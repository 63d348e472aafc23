package io.muster.service.sharding.internal;

import io.muster.Consistency;
import io.muster.service.internal.Driver;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.Waits;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;

/** Reads the {@link ShardUsage} of each shard, and exports it as metrics. This class is thread-safe. */
final class ShardUsages {
    private final Shards shards;
    private final ShardQuery<Boolean, ShardUsage> query;
    private final Map<ShardId, Known> remote = new ConcurrentHashMap<>();

    /** The cached usage of a shard that only other nodes hold, and the monotonic time at which it expires. */
    private record Known(ShardUsage usage, long until) {}

    ShardUsages(Shards shards) {
        this.shards = shards;
        this.query = ShardQuery.ofState("shard", "usage", Boolean.class, ShardUsage.class, (state, _) -> of(state));
        shards.queries().serve(query);
    }

    ShardUsage of(ShardState state) {
        return state.usage(
                shards.maxBytes(state.id()), LogClock.now(shards.node().host()).toEpochMilli());
    }

    /** Returns the usage of this node's replica of a shard, with 0 bytes used if there is no replica. */
    ShardUsage peek(ShardId id) {
        return shards.peek(id, this::of, ShardUsage.of(shards.maxBytes(id), 0));
    }

    /** Returns the usage of a shard wherever it is. A local read may be a second old on a node without a replica. */
    ShardUsage read(ShardId id, Consistency level) {
        boolean holds = shards.holds(id);
        Known known = holds || level != Consistency.LOCAL ? null : remote.get(id);
        if (known != null && Waits.left(shards.node().host(), known.until()).isPositive()) {
            return known.usage();
        }
        ShardUsage usage = Objects.requireNonNull(
                shards.queries().read(id, level, query, true, shards.options().timeout()));
        if (!holds) {
            remote.put(id, new Known(usage, Waits.deadline(shards.node().host(), Driver.IDLE)));
        }
        return usage;
    }

    void export(ShardId id) {
        String group = "{group=\"" + id.name() + "\"";
        gauge("muster_shard_evictable_bytes" + group + "}", id, ShardUsage::evictable);
        gauge("muster_shard_protected_bytes" + group + ",kind=\"failures\"}", id, ShardUsage::failures);
        gauge("muster_shard_protected_bytes" + group + ",kind=\"receipts\"}", id, ShardUsage::receipts);
    }

    private void gauge(String name, ShardId id, ToLongFunction<ShardUsage> value) {
        shards.node().telemetry().gauge(name, () -> value.applyAsLong(peek(id)));
    }
}
