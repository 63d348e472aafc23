package io.muster.service.internal;

import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * The data that one shard or topic can give up: completed work and handled messages with the default retention.
 *
 * @param evictor removes the given number of the oldest bytes, if this node leads the group
 */
public record Evictable(long bytes, LongConsumer evictor) {
    /** A service whose data gives way when the heap fills. */
    public interface Source {
        /** Measures this node's replicas. */
        List<Evictable> evictable();
    }

    /** Frees bytes, from the largest holders first. */
    public static void free(List<Evictable> holders, long wanted) {
        long rest = largestRest(holders.stream().mapToLong(Evictable::bytes).toArray(), wanted);
        for (Evictable holder : holders) {
            if (holder.bytes > rest) {
                holder.evictor.accept(holder.bytes - rest);
            }
        }
    }

    /** Returns the highest bound on all sizes that frees {@code bytes}, or 0 if none does. Apply uses it. */
    public static long largestRest(long[] sizes, long bytes) {
        long[] sorted = LongStream.of(sizes).sorted().toArray();
        long rest = Math.max(0, LongStream.of(sizes).sum() - bytes);
        for (int i = 0; i < sorted.length; i++) {
            long each = rest / (sorted.length - i);
            if (sorted[i] > each) {
                return each;
            }
            rest -= sorted[i];
        }
        return Long.MAX_VALUE;
    }
}
