package io.muster.log;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Visits all batches of a log from oldest to newest, skipping damaged regions. It is for diagnostics only:
 * {@link LogRecovery} decides what is valid, and no state may be built from this walk.
 */
final class LogWalk {
    private static final int LINK_AHEAD = 16 << 10;
    private static final int READ_AHEAD = 1 << 20;

    /** A callback that receives each intact batch of log records and each damaged region, from oldest to newest. */
    interface Visitor {
        /** Receives an intact batch, whose payload is valid only during the call. */
        void batch(Segment segment, int offset, ByteBuffer payload);

        /** Receives a position at which durable data is damaged or missing. */
        void damage(String file, long offset, String what);
    }

    /**
     * A segment that belongs to the log.
     *
     * @param linked the segment's first record, which refers to the previous segment, or null if that record is damaged
     * @param last the sequence number of the last batch that the segment is known to contain
     */
    private record Part(Segment segment, SegmentScan.@Nullable Linked linked, long last) {}

    private final LogDevice device;
    private final Visitor visitor;

    LogWalk(LogDevice device, Visitor visitor) {
        this.device = device;
        this.visitor = visitor;
    }

    /**
     * Passes every intact batch and every damaged region of the log to the visitor, from oldest to newest.
     *
     * @param proven number of the last batch that is known to have been durable
     * @throws LogFailedException if a file is not a segment, or a newer version wrote it
     */
    void run(long proven) {
        Window window = null;
        for (Part part : parts(proven)) {
            try (LogDevice.File file = device.open(part.segment.name())) {
                if (window == null) {
                    window = new Window(file, READ_AHEAD);
                } else {
                    window.reset(file);
                }
                walk(part, window);
            }
        }
    }

    private List<Segment> segments() {
        List<Segment> found = new ArrayList<>();
        for (String name : SegmentFiles.names(device)) {
            try {
                found.add(new Segment(name, SegmentFiles.header(device, name)));
            } catch (LogDamagedException e) {
                visitor.damage(e.file(), e.offset(), e.what());
            }
        }
        return found;
    }

    /**
     * Returns the log's segments, oldest first, by following each segment's reference to its predecessor. If a
     * reference is damaged, the next older file is taken as the predecessor.
     */
    private Deque<Part> parts(long proven) {
        Deque<Part> parts = new ArrayDeque<>();
        long newest = Long.MAX_VALUE;
        long oldest = 0;
        long last = proven;
        for (Segment segment : segments().reversed()) {
            // Newer files were replaced by copies, and older ones wait for reuse.
            Part part = segment.seq() > newest || segment.seq() < oldest ? null : part(segment, last);
            if (part != null) {
                parts.addFirst(part);
                SegmentLink link = part.linked == null ? null : part.linked.link();
                newest = link == null ? segment.seq() - 1 : link.prevSegmentSeq();
                last = link == null ? 0 : link.prevLastBatchSeq();
                oldest = link == null ? oldest : Math.max(oldest, link.oldestSegment());
            }
        }
        return parts;
    }

    /**
     * Returns a segment together with its first record, which identifies its predecessor. Returns null for a
     * preallocated segment that is still empty.
     */
    private @Nullable Part part(Segment segment, long last) {
        try (LogDevice.File file = device.open(segment.name())) {
            Window window = new Window(file, LINK_AHEAD);
            SegmentScan.Linked linked = SegmentScan.linkOf(segment, window);
            boolean used =
                    linked != null || SegmentScan.highestDurableSeqFrom(segment, window, SegmentHeader.BYTES) > 0;
            return used ? new Part(segment, linked, last) : null;
        }
    }

    private void walk(Part part, Window window) {
        Segment segment = part.segment;
        SegmentScan.Linked linked = part.linked;
        SegmentScan scan;
        Batch batch;
        if (linked == null) {
            visitor.damage(segment.name(), SegmentHeader.BYTES, "the link of the segment is damaged");
            scan = new SegmentScan(segment, window, 1, 0);
            batch = scan.skip();
        } else {
            scan = new SegmentScan(
                    segment, window, linked.batch().batchSeq(), linked.batch().prevHeaderCrc());
            batch = scan.next();
        }
        while (batch != null) {
            visitor.batch(segment, scan.batchOffset(), scan.payload(batch));
            batch = scan.next();
            if (batch == null && scan.nextSeq() <= Math.max(part.last, scan.highestDurableSeq())) {
                visitor.damage(
                        segment.name(), scan.offset(), "no valid batch " + scan.nextSeq() + ", which was durable");
                batch = scan.skip();
            }
        }
    }
}
