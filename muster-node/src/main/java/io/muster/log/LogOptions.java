package io.muster.log;

import io.muster.record.RecordFormat;

/**
 * The file layout and fsync settings of a log.
 *
 * @param segmentBytes size of a segment file, a multiple of {@code blockBytes} between 32 KiB and 1 GiB; 64 MiB by
 *     default. A change counts for new segments
 * @param blockBytes alignment of batches, 512 by default or 4096 for disks with such sectors; fixed with the data
 *     directory
 * @param force whether {@link LogStore#force} reaches the disk; true by default. With false (fsync mode {@code os}) a
 *     crash of the process loses nothing, a crash of the machine may lose acknowledged writes of the newest segment
 */
public record LogOptions(int segmentBytes, int blockBytes, boolean force) {
    /** The minimum segment size, 32 KiB. */
    public static final int SEGMENT_BYTES_MIN = 32 << 10;
    /** The maximum segment size, 1 GiB. */
    public static final int SEGMENT_BYTES_MAX = 1 << 30;
    /** The default options: 64 MiB segments, 512-byte blocks, and fsync enabled. */
    public static final LogOptions DEFAULT = new LogOptions(64 << 20, 512, true);

    /**
     * Checks that the block size is 512 or 4096, and that the segment size is a multiple of it from 32 KiB to 1 GiB.
     */
    public LogOptions {
        if (blockBytes != 512 && blockBytes != 4096) {
            throw new IllegalArgumentException("log block size " + blockBytes + " B: it must be 512 or 4096");
        }
        if (segmentBytes < SEGMENT_BYTES_MIN || segmentBytes > SEGMENT_BYTES_MAX || segmentBytes % blockBytes != 0) {
            throw new IllegalArgumentException("log segment size " + segmentBytes + " B: it must be a multiple of "
                    + blockBytes + " between " + SEGMENT_BYTES_MIN + " and " + SEGMENT_BYTES_MAX);
        }
    }

    /**
     * Returns the largest entry payload that always fits into a segment: a quarter of the segment, at most {@link
     * RecordFormat#PAYLOAD_MAX}.
     */
    public int payloadBytesMax() {
        return Math.min(RecordFormat.PAYLOAD_MAX, segmentBytes / 4);
    }

    /**
     * Returns the maximum number of groups. Each segment begins with the states of all groups, which may fill at most
     * half of it.
     */
    public int groupsMax() {
        return groupsMax(segmentBytes);
    }

    /** Returns the maximum number of groups in a log with the given segment size. */
    public static int groupsMax(long segmentBytes) {
        return (int) (segmentBytes / 2 / 128);
    }
}
