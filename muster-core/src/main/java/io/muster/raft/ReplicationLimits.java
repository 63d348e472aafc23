package io.muster.raft;

/**
 * Flow-control and size limits of a replica.
 *
 * @param appendBytes maximum size of an append message; a larger entry is sent in a message of its own
 * @param inflightMessages maximum number of unacknowledged append messages per follower
 * @param inflightBytes maximum unacknowledged bytes per follower
 * @param uncommittedBytes maximum bytes that a leader accepts ahead of its commit index
 * @param applyBytes maximum bytes passed to the state machine and not yet applied
 * @param tailBytes maximum bytes of the newest entries that stay in memory; older ones are fetched
 * @param entryBytes largest payload of one entry
 * @param pendingReads maximum number of reads that wait for confirmation
 */
public record ReplicationLimits(
        int appendBytes,
        int inflightMessages,
        long inflightBytes,
        long uncommittedBytes,
        long applyBytes,
        long tailBytes,
        int entryBytes,
        int pendingReads) {
    /**
     * The default flow-control and size limits of a replica, such as 1 MiB per append message and 256 unacknowledged
     * messages per follower.
     */
    public static final ReplicationLimits DEFAULT =
            new ReplicationLimits(1 << 20, 256, 8L << 20, 64L << 20, 64L << 20, 64L << 20, 8 << 20, 10_000);

    /** Checks that all bounds are positive. */
    public ReplicationLimits {
        if (appendBytes < 1
                || inflightMessages < 1
                || inflightBytes < 1
                || uncommittedBytes < 1
                || applyBytes < 1
                || tailBytes < 1
                || entryBytes < 1
                || pendingReads < 1) {
            throw new IllegalArgumentException("replication limits must be positive");
        }
    }
}
