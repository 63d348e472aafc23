package io.muster.service.sharding.internal;

/** The rows of a shard part that a full shard evicts to make room for new work, from command level 4 on. */
public interface FinishedWork {
    /**
     * Returns the usage of the shard. Its cost does not depend on the number of rows.
     *
     * @param now the time in milliseconds
     * @param keepsResults whether {@code muster.workflow.when-full} is {@code refuse}
     */
    ShardUsage usage(long limit, long used, long now, boolean keepsResults);

    /** Returns the evictable bytes that have the default retention, and that no retry needs. */
    long spare(long now, boolean keepsResults);

    /** Like {@link #evict}, for the {@link #spare} rows only. */
    boolean evictSpare(long now, boolean keepsResults);

    /** Shrinks or removes the least important row, during apply. Returns false if no row may be evicted. */
    boolean evict(long now, boolean keepsResults);
}
