package io.muster.wire;

import io.muster.record.RecordFormat;

/**
 * The limits that a frame is checked against before memory is allocated for it.
 *
 * @param frameBytes longest frame, its length prefix included; at most 64 MiB
 * @param entryBytes largest payload of one entry; an entry with all headers must fit in a frame
 * @param ownTerm this node's highest term; a term more than {@link #TERM_JUMP} above it is rejected, unless a
 *     recovery can have set it
 */
public record FrameLimits(int frameBytes, int entryBytes, long ownTerm) {
    /** The highest configurable frame size, 64 MiB. */
    public static final int FRAME_BYTES_MAX = 64 << 20;
    /** An upper bound on the header bytes that a frame needs in addition to the payload of one log entry. */
    public static final int OVERHEAD_BYTES = 4 << 10;
    /** The exclusive upper bound of terms and indexes. */
    public static final long NUMBER_LIMIT = 1L << 62;
    /** The maximum amount by which a peer's term may exceed this node's. */
    public static final long TERM_JUMP = 1L << 32;
    /**
     * The highest Raft term that is accepted from a peer regardless of this node's own term. It is large because forced
     * recovery of a cluster sets the term to the Unix time in seconds times 2<sup>20</sup>. A node that joins at term 0
     * must accept that term.
     */
    public static final long RECOVERY_TERM_MAX = 1L << 53;
    /** The default limits: frames of 64 MiB and entries of 8 MiB. */
    public static final FrameLimits DEFAULT = new FrameLimits(FRAME_BYTES_MAX, 8 << 20, 0);

    /** Checks that the values are in range, and that a frame can hold the largest entry with its headers. */
    public FrameLimits {
        if (entryBytes < 1 || entryBytes > RecordFormat.PAYLOAD_MAX) {
            throw new IllegalArgumentException(
                    "entry limit of " + entryBytes + " bytes is not between 1 and " + RecordFormat.PAYLOAD_MAX);
        }
        if (frameBytes > FRAME_BYTES_MAX || frameBytes - OVERHEAD_BYTES < entryBytes) {
            throw new IllegalArgumentException("frame limit of " + frameBytes + " bytes must be at most "
                    + FRAME_BYTES_MAX + " and hold the largest entry (" + entryBytes + ") and " + OVERHEAD_BYTES
                    + " bytes of headers");
        }
        if (ownTerm < 0) {
            throw new IllegalArgumentException("negative term " + ownTerm);
        }
    }

    boolean acceptsTerm(long term) {
        return term >= 0 && term < NUMBER_LIMIT && (term <= RECOVERY_TERM_MAX || term - ownTerm <= TERM_JUMP);
    }

    /**
     * Returns these limits with {@code term} as this node's highest Raft term, which is used to reject implausibly high
     * terms in received frames.
     */
    public FrameLimits withOwnTerm(long term) {
        return term == ownTerm ? this : new FrameLimits(frameBytes, entryBytes, term);
    }
}
