package io.muster.service.sharding.internal;

import io.muster.service.internal.Evictable;
import io.muster.service.internal.LogClock;
import io.muster.service.internal.SizeLimit;
import io.muster.service.internal.config.ServiceKeys;
import java.util.Optional;

/** Connects one shard to the heap budget. This class is thread-safe. */
final class ShardSpace {
    private final Shards shards;
    private final ShardState state;
    private final SizeLimit limit;

    ShardSpace(Shards shards, ShardState state) {
        this.shards = shards;
        this.state = state;
        this.limit = new SizeLimit(
                shards.node(), state.id().name(), "shards", ServiceKeys.SHARD_MAX_BYTES, () -> state.publishedBytes);
    }

    SizeLimit limit() {
        return limit;
    }

    /** Reports the replica's size to the budget, and returns what it can give up. */
    Optional<Evictable> measure() {
        if (!shards.holds(state.id())) {
            state.publishedBytes = 0;
            limit.setEvictable(0);
        }
        return shards.peek(state.id(), _ -> measureLocked(), Optional.empty());
    }

    private Optional<Evictable> measureLocked() {
        long now = LogClock.now(shards.node().host()).toEpochMilli();
        long bytes = state.bytes();
        long spare = Math.min(state.usage(0, now).evictable(), state.spareBytes(now));
        state.publishedBytes = bytes;
        limit.setEvictable(spare);
        return Optional.of(new Evictable(spare, cut -> evict(bytes - cut)));
    }

    private void evict(long maxBytes) {
        if (shards.leadingTerm(state.id()) != 0) {
            write(new ShardCommand.Evict(maxBytes, false));
        }
    }

    /**
     * Logs this node's idempotency window, and its present limit while the shard is near it, so that apply knows when
     * it is full. For the leader.
     */
    void logLimits() {
        long window = shards.node().config().sessions().idempotencyWindow().toMillis();
        if (window > 0 && shards.local(state.id(), ShardState::keyWindow) != window) {
            write(new ShardCommand.SetKeyWindow(window));
        }
        long max = limit.maxBytes();
        long wanted = state.publishedBytes >= max - max / 8 ? max : limit.ceiling();
        long logged = shards.local(state.id(), ShardState::evictsAt);
        if (wanted != logged && (wanted == limit.ceiling() || Math.abs(wanted - logged) > wanted / 32)) {
            write(new ShardCommand.SetLimit(wanted));
        }
    }

    private void write(ShardCommand command) {
        var _ = shards.call(state.id(), command, shards.options().withForward(false));
    }
}
