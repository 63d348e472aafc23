package io.muster.apply.entry;

/**
 * Limits on the deduplication state. They determine what is evicted at which index, so all replicas must use the same
 * values. A node always uses {@link #DEFAULT}; changing it changes the data format.
 *
 * @param sessions open client sessions; the one that expires first is evicted
 * @param sequences results per session; the oldest are evicted
 * @param sessionBytes bytes of results per session; the oldest are evicted
 * @param resultBytes bytes of results of all sessions; the session that expires first is evicted
 * @param keyBytes bytes of idempotency keys and their results; the oldest are evicted, unless the leader lets the
 *     table grow
 */
public record ApplyLimits(int sessions, int sequences, long sessionBytes, long resultBytes, long keyBytes) {
    /**
     * The limits on the data kept to detect retried commands. They allow 100,000 client sessions, 65,536 cached results
     * or 32 MiB per session, 128 MiB for all results, and 256 MiB for idempotency keys.
     */
    public static final ApplyLimits DEFAULT = new ApplyLimits(100_000, 65_536, 32L << 20, 128L << 20, 256L << 20);

    /** Checks that all limits are positive. */
    public ApplyLimits {
        if (sessions < 1 || sequences < 1 || sessionBytes < 1 || resultBytes < 1 || keyBytes < 1) {
            throw new IllegalArgumentException("apply limits must be positive: " + sessions + " sessions, " + sequences
                    + " sequences, " + sessionBytes + ", " + resultBytes + " and " + keyBytes + " bytes");
        }
    }
}
