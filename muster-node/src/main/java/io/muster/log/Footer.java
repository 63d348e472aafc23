package io.muster.log;

import io.muster.record.RecordFormat;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a finished segment that lets startup skip reading it: the positions of its entries, the configurations
 * among them, and each group's latest hard state. {@link Sealer} writes it to the space reserved at the end of the
 * segment after verifying the whole segment.
 *
 * <p>A footer is optional and never fsynced. If it is torn, missing, damaged or of another version, the segment itself
 * is read. The salt prevents a footer from an earlier use of the file from parsing.
 *
 * <p>A given segment always yields the same footer bytes. Increase the version when the content changes, or when adding
 * a record type or batch flag that startup must not miss.
 *
 * <pre>
 * 0   4  magic "MSFT"                         32  4  header checksum of that batch
 * 4   4  crc32c of bytes 8..length-1          36  4  block behind it
 * 8   8  salt of the segment                  40  4  length
 * 16  8  segmentSeq                           44  4  number of stretches
 * 24  8  batchSeq of the last batch           48  4  version = 1     52 12  zeros
 * 64  stretches of 32 B: group u32, count u32, first index, term, then where the first one lies: offset of its batch in
 *     the file u32, offset in the batch u32
 *     records as they stand in the segment: CONFIG in their order, then the last HARDSTATE of each group
 * </pre>
 *
 * <p>A <i>stretch</i> is a run of consecutive entries of one group and term that are close enough to share one point of
 * {@link GroupIndex}.
 */
final class Footer {
    static final int HEADER = 64;
    static final int STRETCH = 32;

    private static final int MAGIC = 0x4D534654;
    private static final int VERSION = 1;
    private static final int CRC_FROM = 8;

    /**
     * A callback for the runs of consecutive log entries that a segment's footer lists. It receives them in file order.
     */
    interface Stretches {
        /**
         * Receives a run of consecutive entries of one group and term; {@code place} is the file position of the first.
         */
        void stretch(int group, long index, int count, long term, long place);
    }

    /** A callback for the records in a segment's footer: the groups' configuration entries and Raft hard states. */
    interface Records {
        /**
         * Receives a configuration entry or Raft hard state from a segment's footer. The record has been verified, and
         * starts at index {@code at} of the buffer.
         */
        void record(ByteBuffer source, int at);
    }

    private final ByteBuffer bytes;
    private final int stretches;

    private Footer(ByteBuffer bytes) {
        this.bytes = bytes;
        this.stretches = bytes.getInt(44);
    }

    /**
     * Completes a footer by writing its header and checksum. The buffer must already hold the rest of the footer, and
     * its limit must be the footer's length.
     */
    static void seal(ByteBuffer footer, int stretches, SegmentHeader segment, SegmentLink next) {
        footer.putInt(0, MAGIC).putLong(8, segment.salt()).putLong(16, segment.segmentSeq());
        footer.putLong(24, next.prevLastBatchSeq()).putInt(32, next.prevLastHeaderCrc());
        footer.putInt(36, next.prevEndBlock()).putInt(40, footer.limit()).putInt(44, stretches);
        footer.putInt(48, VERSION).putInt(52, 0).putLong(56, 0);
        footer.putInt(4, RecordFormat.crc(footer, CRC_FROM, footer.limit() - CRC_FROM));
    }

    /**
     * Returns whether the buffer holds the start of this segment's footer at index {@code at}, judging by the magic
     * number and the fields that identify the segment. The checksum is not verified.
     */
    static boolean startsAt(ByteBuffer source, int at, SegmentHeader segment) {
        return source.getInt(at) == MAGIC
                && source.getLong(at + 8) == segment.salt()
                && source.getLong(at + 16) == segment.segmentSeq();
    }

    /**
     * Reads the footer of a segment.
     *
     * @param next the first record of the next segment, which states where this segment ends
     * @param window the read buffer of the segment file; the returned footer is valid only until the buffer's next read
     * @return null if there is no valid footer
     */
    static @Nullable Footer read(Segment segment, SegmentLink next, Window window) {
        SegmentHeader header = segment.header();
        try {
            int at = window.find(header.limit(), HEADER);
            if (at < 0 || !startsAt(window.buffer(), at, header)) {
                return null;
            }
            int length = window.buffer().getInt(at + 40);
            if (length < HEADER || length > header.bytes() - header.limit()) {
                return null;
            }
            at = window.find(header.limit(), length);
            return at < 0 ? null : checked(window.slice(at, length), next);
        } catch (UncheckedIOException e) {
            return null; // The footer is optional. A failed disk is reported when the segment itself is read.
        }
    }

    private static @Nullable Footer checked(ByteBuffer bytes, SegmentLink next) {
        boolean intact = bytes.getInt(4) == RecordFormat.crc(bytes, CRC_FROM, bytes.limit() - CRC_FROM)
                && bytes.getInt(48) == VERSION
                && bytes.getLong(24) == next.prevLastBatchSeq()
                && bytes.getInt(32) == next.prevLastHeaderCrc()
                && bytes.getInt(36) == next.prevEndBlock();
        return intact && isWellFormed(bytes) ? new Footer(bytes) : null;
    }

    /**
     * Returns whether a footer is well formed: the sizes of its header, entry positions and records add up to exactly
     * the buffer's limit. Iterating over such a footer cannot go out of bounds.
     */
    private static boolean isWellFormed(ByteBuffer bytes) {
        long at = HEADER + (long) bytes.getInt(44) * STRETCH;
        while (at >= HEADER && at < bytes.limit()) {
            int length = RecordFormat.validLength(bytes.position((int) at));
            at = length == 0 ? -1 : at + length;
        }
        bytes.rewind();
        return at == bytes.limit();
    }

    /**
     * Returns whether every entry in this segment is at or below the log index that {@code lastOfGroup} returns for the
     * entry's group id.
     */
    boolean endsWithin(IntToLongFunction lastOfGroup) {
        for (int at = HEADER; at < HEADER + stretches * STRETCH; at += STRETCH) {
            long last = bytes.getLong(at + 8) + bytes.getInt(at + 4) - 1;
            if (last > lastOfGroup.applyAsLong(bytes.getInt(at))) {
                return false;
            }
        }
        return true;
    }

    /** Creates the exception for a footer that does not match its segment. */
    static LogDamagedException mismatch(Segment segment, SegmentLink next) {
        return new LogDamagedException(
                segment.name(),
                segment.header().limit(),
                next.prevLastBatchSeq(),
                "the footer does not match the segment");
    }

    void each(Stretches visitor) {
        for (int at = HEADER; at < HEADER + stretches * STRETCH; at += STRETCH) {
            visitor.stretch(
                    bytes.getInt(at),
                    bytes.getLong(at + 8),
                    bytes.getInt(at + 4),
                    bytes.getLong(at + 16),
                    bytes.getLong(at + 24));
        }
    }

    void each(Records visitor) {
        int at = HEADER + stretches * STRETCH;
        while (at < bytes.limit()) {
            visitor.record(bytes, at);
            at += bytes.getInt(at + 4);
        }
    }

    /**
     * Returns whether this stored footer has the same bytes as {@code draft}, a footer recomputed from the segment's
     * records. Returns false if {@code draft} is null.
     */
    boolean matches(@Nullable ByteBuffer draft) {
        return bytes.equals(draft);
    }
}
