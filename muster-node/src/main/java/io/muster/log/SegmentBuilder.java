package io.muster.log;

import io.muster.raft.Invariant;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates a segment that joins the log as soon as it is named: the first segment, or a replacement for another. Its
 * content is complete and durable before that.
 */
final class SegmentBuilder {
    private static final int COPY_AT_ONCE = 4 << 20;

    private final SegmentFiles files;
    private final SegmentHeader header;

    SegmentBuilder(SegmentFiles files, SegmentHeader header) {
        this.files = files;
        this.header = header;
    }

    /** Creates the first segment of a new log, and returns a writer that appends to it. */
    BatchWriter first(List<ByteBuffer> checkpoint) {
        return make(SegmentLink.first(header.segmentSeq()), checkpoint, 1L + checkpoint.size(), _ -> {});
    }

    /**
     * Copies the valid batches of the newest segment to a new file during recovery, and returns a writer that appends
     * to the copy. Batches keep their numbers and offsets, so the index of entry positions stays valid. The copy
     * records all of these batches as fsynced.
     */
    BatchWriter copyOf(LogRecovery.End end, Window window) {
        SegmentLink link = end.at().link().copiedTo(header.segmentSeq(), end.records());
        long last = end.scan().nextSeq() - 1;
        return make(link, end.opening().parts(), last, writer -> carry(end, window, writer));
    }

    private static Batch require(SegmentScan scan) {
        return scan.require("the disk returned different bytes on a second read");
    }

    private static void carry(LogRecovery.End end, Window window, BatchWriter writer) {
        SegmentScan scan = end.at().scan(window);
        while (scan.nextSeq() <= end.opening().lastBatch()) {
            require(scan);
        }
        while (scan.nextSeq() < end.scan().nextSeq()) {
            Batch batch = require(scan);
            Invariant.check(
                    writer.batchSeq() + 1 == batch.batchSeq() && writer.endOffset() == scan.batchOffset(),
                    "log",
                    () -> "batch " + batch.batchSeq() + " moved while it was copied");
            writer.carry(batch, scan.payload(batch));
            if (writer.imageBytes() > COPY_AT_ONCE) {
                writer.flush();
            }
        }
    }

    private BatchWriter make(SegmentLink link, List<ByteBuffer> checkpoint, long lastSeq, Consumer<BatchWriter> rest) {
        LogDevice.File temp = files.createTemp(header);
        String name = SegmentFiles.nameOf(header.segmentSeq());
        BatchWriter.Tail start = new BatchWriter.Tail(
                header, name, temp, SegmentHeader.BYTES, link.prevLastBatchSeq(), link.prevLastHeaderCrc());
        BatchWriter writer = new BatchWriter(start, lastSeq);
        try {
            writer.link(link);
            writer.checkpoint(checkpoint);
            rest.accept(writer);
            writer.flush();
        } catch (RuntimeException e) {
            temp.close();
            throw e;
        }
        files.publish(header, temp);
        files.forceParent();
        BatchWriter.Tail end = new BatchWriter.Tail(
                header, name, files.open(name), writer.endOffset(), writer.batchSeq(), writer.headerCrc());
        return new BatchWriter(end, lastSeq);
    }
}
