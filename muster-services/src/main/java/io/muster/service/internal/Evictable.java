package io.muster.service.internal;

import java.util.List;
import java.util.stream.LongStream;

/**
 * The data that one shard or topic can give up.
 *
 * @param spare the bytes with a default retention
 * @param retained the other bytes, which are evicted only if no holder has spare ones
 */
public record Evictable(long spare, long retained, Evictor evictor) {
    /** Removes data of one holder. */
    public interface Evictor {
        /** Removes the oldest {@code bytes}. Only with {@code alsoRetained} may they be other than spare. */
        void evict(long bytes, boolean alsoRetained);
    }

    /** A service whose data the heap budget can evict. */
    public interface Source {
        /** Measures this node's replicas, in heap bytes. An evictor acts only if this node leads its group. */
        List<Evictable> evictable();
    }

    /**
     * Frees bytes, from the largest holders first. The choice depends only on the arguments, so apply may use it.
     *
     * @param wanted the bytes to free if they are spare
     * @param needed the bytes to free in any case
     */
    public static void free(List<Evictable> holders, long wanted, long needed) {
        long[] spare = holders.stream().mapToLong(Evictable::spare).toArray();
        long[] retained = holders.stream().mapToLong(Evictable::retained).toArray();
        long spareMax = largestRest(spare, wanted);
        long retainedMax = largestRest(retained, needed - LongStream.of(spare).sum());
        for (Evictable holder : holders) {
            long cut = Math.max(0, holder.retained - retainedMax);
            long all = Math.max(0, holder.spare - spareMax) + cut;
            if (all > 0) {
                holder.evictor.evict(all, cut > 0);
            }
        }
    }

    /** Returns the highest bound on all sizes that frees {@code bytes}, or 0 if none does. */
    private static long largestRest(long[] sizes, long bytes) {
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
