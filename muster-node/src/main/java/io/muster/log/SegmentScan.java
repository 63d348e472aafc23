package io.muster.log;

import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Iterates over the batches of one segment while they are valid and consecutive. */
final class SegmentScan {
    private final Segment segment;
    private final Window window;
    private int offset = SegmentHeader.BYTES;
    private long nextSeq;
    private int prevCrc;
    private int payloadAt;
    private int batchOffset;
    private long durableSeqSeen;

    /**
     * Creates a scan of a segment's batches. {@code firstSeq} is the expected sequence number of the first batch.
     * {@code prevCrc} is the header checksum of the batch before it, which the first batch must repeat.
     */
    SegmentScan(Segment segment, Window window, long firstSeq, int prevCrc) {
        this.segment = segment;
        this.window = window;
        this.nextSeq = firstSeq;
        this.prevCrc = prevCrc;
    }

    /** A segment's first batch: its header, and the LINK record that identifies the previous segment. */
    record Linked(Batch batch, SegmentLink link) {}

    /**
     * Reads a segment's first batch, whose LINK record identifies the previous segment.
     *
     * @return null if that batch is invalid, because the segment was never used or its first block is damaged
     */
    static @Nullable Linked linkOf(Segment segment, Window window) {
        Batch batch = batchAt(segment, window, SegmentHeader.BYTES);
        if (batch == null || !batch.is(Batch.LINK) || batch.payloadBytes() != LocalRecord.LINK_BYTES) {
            return null;
        }
        int at = window.find(SegmentHeader.BYTES + Batch.HEADER, batch.payloadBytes());
        ByteBuffer payload = window.slice(at, batch.payloadBytes());
        if (RecordFormat.validLength(payload) != LocalRecord.LINK_BYTES
                || RecordFormat.type(payload, 0) != LocalRecord.LINK) {
            return null;
        }
        return new Linked(batch, SegmentLink.read(payload, 0));
    }

    private static @Nullable Batch headerAt(Segment segment, Window window, int offset) {
        if (offset + Batch.HEADER > segment.header().bytes()) {
            return null;
        }
        int at = window.find(offset, Batch.HEADER);
        return at < 0 ? null : Batch.read(window.buffer(), at, segment.header(), offset);
    }

    private static @Nullable Batch batchAt(Segment segment, Window window, int offset) {
        Batch batch = headerAt(segment, window, offset);
        if (batch == null) {
            return null;
        }
        int at = window.find(offset + Batch.HEADER, batch.payloadBytes());
        boolean intact = at >= 0 && batch.payloadCrc() == RecordFormat.crc(window.buffer(), at, batch.payloadBytes());
        return intact ? batch : null;
    }

    /**
     * Advances to the next batch.
     *
     * @return its header, or null if there is no valid batch with the expected number
     */
    @Nullable
    Batch next() {
        Batch batch = batchAt(segment, window, offset);
        if (batch == null || batch.batchSeq() != nextSeq || batch.prevHeaderCrc() != prevCrc) {
            return null;
        }
        batchOffset = offset;
        payloadAt = window.find(offset + Batch.HEADER, batch.payloadBytes());
        offset = segment.header().align(offset + Batch.HEADER + batch.payloadBytes());
        nextSeq++;
        prevCrc = batch.headerCrc();
        durableSeqSeen = Math.max(durableSeqSeen, batch.durableSeq());
        return batch;
    }

    /**
     * Advances to the next batch, which is known to have been durable, and returns its header.
     *
     * @throws LogDamagedException with the given description, if the batch is invalid
     */
    Batch require(String otherwise) {
        long expected = nextSeq;
        Batch batch = next();
        if (batch == null) {
            throw new LogDamagedException(segment.name(), offset, expected, otherwise);
        }
        return batch;
    }

    /**
     * Throws {@code LogDamagedException} unless the scan has stopped exactly at the end of this segment. The next
     * segment's first record, {@code next}, gives the expected end position and the checksum of the last batch header.
     */
    void requireEnd(SegmentLink next) {
        boolean ends =
                offset / segment.header().blockBytes() == next.prevEndBlock() && prevCrc == next.prevLastHeaderCrc();
        if (!ends) {
            throw new LogDamagedException(
                    segment.name(),
                    offset,
                    next.prevLastBatchSeq(),
                    "the segment does not end where its successor's link says");
        }
    }

    /**
     * Skips a damaged region and advances to the next intact batch. Use this only for diagnostics: a log recovered this
     * way would lack the skipped records.
     *
     * @return the header of that batch, or null if no intact batch follows
     */
    @Nullable
    Batch skip() {
        int block = segment.header().blockBytes();
        for (int at = offset; at < segment.header().bytes(); at += block) {
            Batch batch = batchAt(segment, window, at);
            if (batch != null && batch.batchSeq() >= nextSeq) {
                offset = at;
                nextSeq = batch.batchSeq();
                prevCrc = batch.prevHeaderCrc();
                return next();
            }
        }
        return null;
    }

    /** Returns the payload of the batch that {@link #next} returned last. */
    ByteBuffer payload(Batch batch) {
        return window.slice(payloadAt, batch.payloadBytes());
    }

    /** Returns the file offset of the batch that {@link #next} returned last. */
    int batchOffset() {
        return batchOffset;
    }

    /** Returns the file offset just past the last valid batch scanned so far, where the next batch is expected. */
    int offset() {
        return offset;
    }

    /** Returns the sequence number that the next batch in the segment must have. */
    long nextSeq() {
        return nextSeq;
    }

    /** Returns the header checksum of the last valid batch. */
    int lastCrc() {
        return prevCrc;
    }

    /**
     * Returns the highest batch number that is known to have been fsynced. Each batch header records such a number, and
     * all valid headers in the file count, even those that the scan has not reached.
     */
    long highestDurableSeq() {
        return Math.max(durableSeqSeen, highestDurableSeqFrom(segment, window, offset));
    }

    /**
     * Returns whether the segment holds only zeros after the last valid batch, meaning that no partial write follows
     * it.
     */
    boolean restIsZero() {
        int block = segment.header().blockBytes();
        ByteBuffer zeros = ByteBuffer.allocate(block);
        for (int at = offset; at < segment.header().bytes(); at += block) {
            int found = window.find(at, block);
            if (found < 0 || !zeros.equals(window.slice(found, block))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the highest batch number that is known to have been fsynced, or 0 if there is none. Each batch header
     * records such a number; this method reads all valid headers from offset {@code from} onward.
     */
    static long highestDurableSeqFrom(Segment segment, Window window, int from) {
        long highest = 0;
        for (int at = from;
                at < segment.header().bytes();
                at += segment.header().blockBytes()) {
            Batch batch = headerAt(segment, window, at);
            if (batch != null) {
                highest = Math.max(highest, batch.durableSeq());
            }
        }
        return highest;
    }
}
