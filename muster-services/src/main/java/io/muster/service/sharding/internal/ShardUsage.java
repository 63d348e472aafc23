package io.muster.service.sharding.internal;

import java.util.List;

/**
 * What the bytes of one shard hold. Failures and receipts are <em>protected</em>: they stay until they expire.
 *
 * @param limit the {@code muster.shard.max-bytes} of the node that has answered
 * @param used the estimated size of the shard
 * @param finished the part of {@code used} that closed executions and receipts take; 0 below command level 4
 * @param evictable the part of {@code used} that new work can take now; 0 below command level 4
 * @param journals the part of {@code evictable} that costs no result
 * @param overflowed whether the shard would be above its limit, had it kept each result for its retention
 * @param holders the types of workflows and jobs that have protected bytes, the largest first
 */
public record ShardUsage(
        long limit, long used, long finished, long evictable, long journals, boolean overflowed, List<Holder> holders) {

    /** The protected bytes of one type of workflow or job. */
    public record Holder(String type, long failures, long receipts) {
        /** Returns the sum. */
        public long bytes() {
            return failures + receipts;
        }
    }

    /** Returns the usage of a shard that has no finished work. */
    public static ShardUsage of(long limit, long used) {
        return new ShardUsage(limit, used, 0, 0, 0, false, List.of());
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

    /** Returns the protected bytes beyond which the types that hold most are refused. */
    public long budget() {
        return limit / 4 * 3;
    }

    /** Returns the bytes that eviction cannot free now. */
    public long occupied() {
        return used - evictable;
    }

    /**
     * Returns the size that new work is checked against. Failures alone may fill the whole limit, so the last eighth of
     * them is left out, and the other types and the entities go on.
     */
    long charged() {
        return occupied() - Math.clamp(protectedBytes() - (limit - limit / 8), 0, limit / 8);
    }

    /** Returns whether finished work leaves no room even in the reserve of an eighth. Time alone ends that state. */
    public boolean overfilled(long bytes) {
        return charged() + bytes > limit + limit / 8 && used - finished + bytes <= limit;
    }

    /**
     * Returns the types whose new starts of a size are refused, the largest first. The other types together hold at
     * most an eighth of the limit. A shard that can keep all failures and all results refuses none.
     */
    public List<Holder> refused(long bytes) {
        long rest = protectedBytes();
        if (rest <= budget() || (!overflowed && used - journals + bytes <= limit)) {
            return List.of();
        }
        int count = 0;
        while (rest > limit / 8) {
            rest -= holders.get(count++).bytes();
        }
        return holders.subList(0, count);
    }
}
