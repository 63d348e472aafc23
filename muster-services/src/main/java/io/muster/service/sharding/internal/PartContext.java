package io.muster.service.sharding.internal;

import io.muster.ApplyContext;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.CallContexts;
import io.muster.service.internal.GroupClock;
import org.jspecify.annotations.Nullable;

/**
 * What a {@code ShardPart} can use while it applies one command.
 *
 * @param <C> the sealed type of the part's commands
 */
public interface PartContext<C> {
    /** Returns the context of the log entry. */
    ApplyContext entry();

    /** Returns the shard's clock. */
    GroupClock clock();

    /** Returns the time of day of the entry in milliseconds. Unlike its log time, it can go back. */
    default long timeOfDay() {
        return clock().timeOfDay(entry());
    }

    /** Returns this shard. */
    ShardId shard();

    /**
     * Returns the fencing token of the shard's current leader. Work that became ready under another token is called
     * inherited.
     */
    long token();

    /** Returns the shard's command level. Apply must keep the behavior of each released level for its entries. */
    int level();

    /**
     * Evicts {@link FinishedWork} as needed and allowed, and returns whether the shard still holds at least the {@code
     * muster.shard.max-bytes} of its latest leader.
     */
    boolean full();

    /** Returns the {@code muster.idempotency.window} of the shard's latest leader, in milliseconds. */
    long keyWindow();

    /** Returns the shard's secret, or null below command level 7. The random values of an entry are predictable. */
    @Nullable
    Bytes secret();

    /**
     * Returns the call context that was sent with a caller's command, or null. A repetition of the command may have
     * another context.
     */
    CallContexts.@Nullable Values callerContext();

    /** Returns the shard of a key in this shard's own shard group. */
    ShardId locate(String type, String key);

    /**
     * Sends a command to the same part in a shard, exactly once and in order for each target. A command for this shard
     * is applied in the same entry, after the current one.
     */
    void send(ShardId target, C command);

    /** Like the other {@code send}, to another part. */
    <D> void send(ShardPart<?, D, ?> part, ShardId target, D command);

    /** Passes an immutable notice to the part's {@link PartWorker}, if this node leads the shard. */
    void wakeWorker(Object notice);

    /** Wakes the callers that {@linkplain PartClient#await wait} for a key, on every node. */
    void wakeCallers(Object key);

    /** Forgets the {@linkplain ShardLeader#admit attempts} at some work, because it has an outcome or is gone. */
    void settled(String work);
}
