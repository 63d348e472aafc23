package io.muster.service.sharding.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import java.util.List;

/**
 * How the space of one shard is used. Failures and receipts are <em>protected</em>: they stay until they expire.
 *
 * @param limit the {@code muster.shard.max-bytes} of the node that has answered
 * @param used the estimated size of the shard
 * @param finished the part of {@code used} that closed executions and receipts take; 0 below command level 4
 * @param evictable the part of {@code used} that can be evicted for new work now; 0 below command level 4
 * @param journals the part of {@code evictable} that can be freed without losing a result
 * @param overflowed whether the shard would be above its limit, had it kept each result for its retention
 * @param holders the types of workflows and jobs that have protected bytes, the largest first
 * @param replies the part of {@code used} that the replies to entity calls with idempotency keys take
 */
public record ShardUsage(
        long limit,
        long used,
        long finished,
        long evictable,
        long journals,
        boolean overflowed,
        List<Holder> holders,
        @Added(level = Levels.WORK_FROM_WRITES) long replies) {

    /** The protected bytes of one type of workflow or job. */
    public record Holder(String type, long failures, long receipts) {
        /** Returns the sum. */
        public long bytes() {
            return failures + receipts;
        }
    }

    /** Returns the usage of a shard that has no finished work. */
    public static ShardUsage of(long limit, long used) {
        return new ShardUsage(limit, used, 0, 0, 0, false, List.of(), 0);
    }

    ShardUsage limitedTo(long max) {
        return new ShardUsage(Math.min(limit, max), used, finished, evictable, journals, overflowed, holders, replies);
    }

    ShardUsage withReplies(long bytes) {
        return new ShardUsage(limit, used, finished, evictable, journals, overflowed, holders, bytes);
    }

    /** Returns the bytes of the failed executions. */
    public long failures() {
        return holders.stream().mapToLong(Holder::failures).sum();
    }

    /** Returns the bytes of the receipts, which keep the keys of evicted executions. */
    public long receipts() {
        return holders.stream().mapToLong(Holder::receipts).sum();
    }

    /** Returns the bytes of failures and receipts. */
    public long protectedBytes() {
        return failures() + receipts();
    }

    /** Returns the limit for protected bytes. Above it, new starts of the types that hold most may be refused. */
    public long budget() {
        return limit / 4 * 3;
    }

    /** Returns the bytes that eviction cannot free now. */
    public long occupied() {
        return used - evictable;
    }

    /**
     * Returns the size that new work is checked against. Protected bytes in the last eighth of the limit do not count,
     * so that other types and entities can still work when failures alone fill the limit.
     */
    long charged() {
        return occupied() - Math.clamp(protectedBytes() - (limit - limit / 8), 0, limit / 8);
    }

    /**
     * Returns the size that work is checked against if it leaves no keyed reply. Replies stay for hours, so they
     * must not take the last quarter of the room of such work.
     */
    long chargedBesideReplies() {
        return charged() - Math.min(replies, limit / 4) - Math.max(0, replies - limit);
    }

    /** Returns by how much a start would take more than half of the room that keyed replies must leave. */
    long crowding(long bytes) {
        return replies < limit / 4 ? 0 : chargedBesideReplies() + bytes + limit / 8 - limit;
    }

    /**
     * Returns whether finished work leaves no room for {@code bytes}, even if the shard may exceed its limit by an
     * eighth. That state ends by itself over time.
     */
    public boolean overfilled(long bytes) {
        return chargedBesideReplies() + bytes > limit + limit / 8 && used - finished + bytes <= limit;
    }

    /**
     * Returns the types for which a new start of the given size is refused, the largest first. The remaining types
     * together hold at most an eighth of the limit. A shard that can keep all failures and all results refuses none.
     */
    public List<Holder> refused(long bytes) {
        long rest = protectedBytes();
        if (rest <= budget() || (!overflowed && used - journals + bytes <= limit)) {
            return crowding(bytes) > 0 ? largest() : List.of();
        }
        return largest();
    }

    private List<Holder> largest() {
        long rest = protectedBytes();
        int count = 0;
        while (rest > limit / 8) {
            rest -= holders.get(count++).bytes();
        }
        return holders.subList(0, count);
    }
}
