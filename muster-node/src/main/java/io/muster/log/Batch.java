package io.muster.log;

import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The header of a batch: a run of records under two checksums that starts on a block boundary and is never rewritten.
 *
 * <pre>
 * 0                                       64                                payloadBytes+64      next block boundary
 * +---------------------------------------+--------+--------+--     --+------+--------------------+
 * | header                                | record | record |   ...   |record| zero padding       |
 * +---------------------------------------+--------+--------+--     --+------+--------------------+
 *
 * 0   4  magic "MSBH"                        40  4  block: offset in the file / block size
 * 4   4  crc32c of bytes 8..63               44  4  payloadBytes
 * 8   8  salt of the segment                 48  4  crc32c of the payload
 * 16  8  segmentSeq                          52  4  recordCount
 * 24  8  batchSeq, +1 per batch for ever     56  4  header checksum of batch batchSeq-1, 0 for the first
 * 32  8  durableSeq: every batch up to this  60  2  flags: 1 LINK, 2 CHECKPOINT, 8 MARK, 16 CARRIED
 *        was durable when this was written          (4 RELOCATED and 32 REPAIR are reserved)
 *                                            62  2  zeros
 * </pre>
 *
 * <p>The salt prevents bytes of another file or forged payloads from parsing. The block number reveals a misdirected
 * write, and the chain of header checksums a lost one. {@code durableSeq} tells recovery which batches may have been
 * acknowledged.
 */
record Batch(
        long batchSeq,
        long durableSeq,
        int block,
        int payloadBytes,
        int payloadCrc,
        int recordCount,
        int prevHeaderCrc,
        int flags,
        int headerCrc) {
    static final int HEADER = 64;
    /**
     * The payload size, in bytes, at which a batch of log records is ended and a new one begun. Only a batch with a
     * single record may exceed it.
     */
    static final int PAYLOAD_TARGET = 1 << 20;
    /**
     * The maximum payload size of a batch of log records, in bytes. A batch header that claims more is treated as
     * invalid.
     */
    static final int PAYLOAD_MAX = 24 << 20;

    static final int LINK = 1;
    static final int CHECKPOINT = 2;
    static final int MARK = 8;
    static final int CARRIED = 16;

    private static final int MAGIC = 0x4D534248;
    private static final int CRC_FROM = 8;

    /**
     * Returns whether the batch has only flags that this version understands, and its reserved header bytes are zero.
     */
    boolean hasKnownFormat() {
        return (flags & ~(LINK | CHECKPOINT | MARK | CARRIED)) == 0;
    }

    boolean is(int flag) {
        return (flags & flag) != 0;
    }

    /** Writes this header into the buffer with a newly computed header checksum, and returns that checksum. */
    int seal(ByteBuffer image, int at, SegmentHeader segment) {
        image.putInt(at, MAGIC).putLong(at + 8, segment.salt()).putLong(at + 16, segment.segmentSeq());
        image.putLong(at + 24, batchSeq).putLong(at + 32, durableSeq);
        image.putInt(at + 40, block).putInt(at + 44, payloadBytes);
        image.putInt(at + 48, payloadCrc).putInt(at + 52, recordCount);
        image.putInt(at + 56, prevHeaderCrc).putShort(at + 60, (short) flags).putShort(at + 62, (short) 0);
        int crc = RecordFormat.crc(image, at + CRC_FROM, HEADER - CRC_FROM);
        image.putInt(at + 4, crc);
        return crc;
    }

    /**
     * Reads and validates the batch header at index {@code at} of the buffer. The batch's payload is not checked.
     *
     * @param offset the position of the header in the file
     * @return the header, or null if it is damaged or was written for another segment or file offset
     */
    static @Nullable Batch read(ByteBuffer source, int at, SegmentHeader segment, long offset) {
        if (source.getInt(at) != MAGIC
                || source.getLong(at + 8) != segment.salt()
                || source.getLong(at + 16) != segment.segmentSeq()
                || source.getInt(at + 4) != RecordFormat.crc(source, at + CRC_FROM, HEADER - CRC_FROM)) {
            return null;
        }
        int flags = (source.getShort(at + 60) & 0xFFFF) | (source.getShort(at + 62) << 16);
        Batch batch = new Batch(
                source.getLong(at + 24),
                source.getLong(at + 32),
                source.getInt(at + 40),
                source.getInt(at + 44),
                source.getInt(at + 48),
                source.getInt(at + 52),
                source.getInt(at + 56),
                flags,
                source.getInt(at + 4));
        boolean plausible = batch.batchSeq > 0
                && batch.durableSeq >= 0
                && (long) batch.block * segment.blockBytes() == offset
                && batch.payloadBytes >= 0
                && batch.payloadBytes <= PAYLOAD_MAX
                && offset + HEADER + batch.payloadBytes <= segment.bytes();
        return plausible ? batch : null;
    }
}
