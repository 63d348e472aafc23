package io.muster.service.sharding.internal;

import io.muster.service.internal.Bytes;
import io.muster.service.internal.Timers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deterministic state machine of a {@code ShardPart} in one shard.
 *
 * @param <C> the sealed type of the commands
 * @param <R> the type of the replies
 */
public interface PartLogic<C, R> {
    /**
     * Applies a command from a caller, from the current leader or from an outbox. A refusal is a reply: an exception
     * halts the replica. The reply to a command from an outbox is discarded.
     */
    R apply(C command, PartContext<C> context);

    /** Returns whether an encoded reply, which may be of another part, is a refusal by this one. */
    default boolean isRefusal(Bytes reply) {
        return false;
    }

    /** Fires the part's due timers, at most {@link Timers#PER_TICK} of each set. */
    void tick(PartContext<C> context);

    /**
     * Reacts to a change of the time of day against log time.
     *
     * @param back the milliseconds by which it has gone back; negative if it has gone forward
     * @param accepted whether an operator has declared it to be right
     */
    default void clockSet(long back, boolean accepted, PartContext<C> context) {}

    /** Returns the rows that a full shard may evict, or null. At most one part has such rows. */
    default @Nullable FinishedWork finished() {
        return null;
    }

    /** Removes what lower command levels have left behind, in the entry that raises the shard to level 4. */
    default void reachedEvictionLevel() {}

    /** Returns whether the work with this name, as given to {@link ShardLeader#admit}, has ended or was removed. */
    default boolean hasEnded(String work) {
        return false;
    }

    /**
     * Reacts to a restore or a forced new cluster, after which this shard or any other may have lost entries.
     *
     * @param floor exceeds every number that a counter of this shard can have reached before
     */
    default void recovered(long floor, PartContext<C> context) {}

    /** Returns the bytes of the replies that stay for the window of their idempotency keys. */
    default long keyedReplyBytes() {
        return 0;
    }

    /** Returns the rows that are neither open work nor evictable at the log time {@code now}. */
    default List<Expiring> expiring(long now, boolean keepsResults) {
        return List.of();
    }
}
