package io.muster.service.sharding.internal;

import io.muster.codec.type.Added;
import io.muster.service.internal.Levels;
import java.util.List;

/**
 * How the space of one shard is used. Failures and receipts are <em>protected</em>: they stay until they expire.
 *
 * <table>
 * <caption>The reserves, which keep one kind of data from stopping all work</caption>
 * <tr><th>Reserve<th>Share of the limit<th>Rule
 * <tr><td>{@link #budget}<td>3/4<td>With more protected bytes, the largest types may be refused new starts.
 * <tr><td>{@code smallTypes}<td>1/8<td>The types that are not refused hold at most this many protected bytes.
 * <tr><td>{@code failureReserve}<td>1/8<td>Protected bytes in this last part of the limit are not charged, so that
 *     other types and entities can work when failures alone fill the shard.
 * <tr><td>{@code replyReserve}<td>1/4<td>This many bytes of keyed replies, which stay for hours, are not charged to
 *     work that leaves no such reply.
 * <tr><td>{@code startMargin}<td>1/8<td>Once replies fill their reserve, a start of the largest types must leave this
 *     much space free.
 * <tr><td>{@code overdraft}<td>1/8<td>A parent waits to start a child only if the shard would exceed its limit by more.
 * </table>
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

    private long smallTypes() {
        return limit / 8;
    }

    private long failureReserve() {
        return limit / 8;
    }

    private long replyReserve() {
        return limit / 4;
    }

    private long startMargin() {
        return limit / 8;
    }

    private long overdraft() {
        return limit / 8;
    }

    /** Returns the bytes that eviction cannot free now. */
    public long occupied() {
        return used - evictable;
    }

    /** Returns the size that new work is checked against. */
    long charged() {
        return occupied() - Math.clamp(protectedBytes() - (limit - failureReserve()), 0, failureReserve());
    }

    /** Returns the size that work is checked against if it leaves no keyed reply. */
    long chargedBesideReplies() {
        return charged() - Math.min(replies, replyReserve()) - Math.max(0, replies - limit);
    }

    /** Returns how many bytes of the start margin a start of the given size would take; not positive if none. */
    long crowding(long bytes) {
        return replies < replyReserve() ? 0 : chargedBesideReplies() + bytes + startMargin() - limit;
    }

    /** Returns whether finished work leaves no space for {@code bytes}, even with the overdraft. Time ends that. */
    public boolean overfilled(long bytes) {
        return chargedBesideReplies() + bytes > limit + overdraft() && used - finished + bytes <= limit;
    }

    /**
     * Returns the types for which a new start of the given size is refused, the largest first. A shard that can keep
     * all failures and all results refuses none.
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
        while (rest > smallTypes()) {
            rest -= holders.get(count++).bytes();
        }
        return holders.subList(0, count);
    }
}
