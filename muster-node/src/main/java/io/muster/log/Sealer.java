package io.muster.log;

import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Verifies each finished segment once in the background and then writes its {@link Footer}. A segment is verified right
 * after it is finished; those present at startup are verified in turn, one slice per call. Startup can thus skip them
 * without leaving them unchecked.
 *
 * <p>If a segment is damaged, its footer is durably removed, so every later start reads the segment and handles the
 * damage. The current run continues, because nothing it sends to peers depends on those bytes. The exception is a wrong
 * footer on an intact segment, which startup may have trusted.
 */
final class Sealer {
    /**
     * The approximate number of bytes that one round of background verification reads from a segment that existed at
     * startup.
     */
    static final int SLICE = 16 << 20;

    private static final int READ_AHEAD = 1 << 20;

    /**
     * A log segment that receives no more writes. {@code next} is the first record of the following segment, which
     * states where this segment's data ends.
     */
    record Finished(Segment segment, SegmentLink next) {}

    /** The progress of verifying one segment. */
    private static final class Reading {
        final Finished what;
        final FooterBuilder draft;

        @Nullable
        SegmentScan scan;

        Reading(Finished what) {
            this.what = what;
            this.draft = new FooterBuilder(what.segment.header());
        }
    }

    private final SegmentFiles files;
    private final FailureLatch latch;
    private final Queue<Finished> fresh = new ConcurrentLinkedQueue<>();
    private volatile long oldest;
    private volatile boolean closed;
    // Only the background thread uses the following fields.
    private final Queue<Finished> earlier;
    private @Nullable Reading open;
    private @Nullable Window window;

    Sealer(SegmentFiles files, FailureLatch latch, Collection<Finished> earlier) {
        this.files = files;
        this.latch = latch;
        this.earlier = new ArrayDeque<>(earlier);
    }

    /**
     * Queues a segment that the log has stopped writing to. A background task then verifies it and writes its footer, a
     * summary that speeds up startup.
     */
    void finished(Segment segment, SegmentLink next) {
        fresh.add(new Finished(segment, next));
    }

    /**
     * Stops the background verification of segments numbered below {@code firstSeq}, because they have been removed
     * from the log.
     */
    void releaseBefore(long firstSeq) {
        oldest = firstSeq;
    }

    void close() {
        closed = true;
    }

    /**
     * Runs one round of background checksum verification. A round reads one newly filled segment completely, if there
     * is one. It also reads about 16 MiB of the segments that existed at startup, until all of those are verified.
     *
     * @throws LogDamagedException if a segment is damaged; each segment is reported only once
     */
    void verifyNext() {
        if (closed) {
            return;
        }
        Finished next = fresh.poll();
        if (next != null) {
            read(new Reading(next), Integer.MAX_VALUE);
        }
        Finished waiting = open == null ? earlier.poll() : null;
        Reading reading = waiting == null ? open : new Reading(waiting);
        open = null; // Cleared first, in case the read throws.
        if (reading != null && !read(reading, SLICE)) {
            open = reading;
        }
    }

    /** Verifies about {@code slice} more bytes of a segment, and returns whether its verification has finished. */
    private boolean read(Reading reading, int slice) {
        Segment segment = reading.what.segment;
        long batch = 0;
        try (LogDevice.File file = files.open(segment.name())) {
            Window bytes = windowOn(file);
            SegmentScan scan = reading.scan == null ? begin(segment, bytes) : reading.scan;
            reading.scan = scan;
            long until = (long) scan.offset() + slice;
            long last = reading.what.next.prevLastBatchSeq();
            while (scan.nextSeq() <= last && scan.offset() < until) {
                batch = scan.nextSeq();
                verifyBatch(scan, segment, reading.draft);
            }
            if (scan.nextSeq() > last) {
                scan.requireEnd(reading.what.next);
                seal(reading, file, bytes);
            }
            return scan.nextSeq() > last;
        } catch (LogDamagedException e) {
            return handleDamage(segment, e);
        } catch (UncheckedIOException e) {
            int at = reading.scan == null ? 0 : reading.scan.offset();
            return handleDamage(segment, new LogDamagedException(segment.name(), at, batch, "it cannot be read: " + e));
        }
    }

    private Window windowOn(LogDevice.File file) {
        Window bytes = window == null ? new Window(file, READ_AHEAD) : window;
        bytes.reset(file);
        window = bytes;
        return bytes;
    }

    private static SegmentScan begin(Segment segment, Window bytes) {
        SegmentScan.Linked linked = SegmentScan.linkOf(segment, bytes);
        if (linked == null) {
            throw new LogDamagedException(segment.name(), SegmentHeader.BYTES, 0, "the link of the segment is damaged");
        }
        return new SegmentScan(
                segment, bytes, linked.batch().batchSeq(), linked.batch().prevHeaderCrc());
    }

    private static void verifyBatch(SegmentScan scan, Segment segment, FooterBuilder draft) {
        Batch batch = scan.require("no valid batch in a segment that was finished");
        int damagedAt = draft.add(scan.batchOffset(), scan.payload(batch));
        if (damagedAt >= 0) {
            int at = scan.batchOffset() + Batch.HEADER + damagedAt;
            throw new LogDamagedException(segment.name(), at, batch.batchSeq(), "a damaged record in an intact batch");
        }
    }

    private void seal(Reading reading, LogDevice.File file, Window bytes) {
        Segment segment = reading.what.segment;
        ByteBuffer draft = reading.draft.finish(reading.what.next);
        Footer present = draft == null ? null : Footer.read(segment, reading.what.next, bytes);
        if (draft == null
                || isReleased(segment)
                || file.size() < segment.header().bytes()) {
            return; // The footer does not fit, or the unused end of the file is missing.
        }
        if (present == null) {
            write(segment, file, draft);
        } else if (!present.matches(draft)) {
            LogDamagedException mismatch = Footer.mismatch(segment, reading.what.next);
            removeFooter(segment);
            throw latch.trip(segment.name(), segment.header().limit(), mismatch.what(), mismatch);
        }
    }

    /**
     * Writes a segment's footer without an fsync. If a crash loses the footer, the next startup merely has to read the
     * whole segment.
     */
    private void write(Segment segment, LogDevice.File file, ByteBuffer footer) {
        latch.check();
        try {
            file.write(segment.header().limit(), footer);
        } catch (UncheckedIOException e) {
            throw latch.trip(segment.name(), segment.header().limit(), "write failed", e);
        }
    }

    /**
     * Returns whether a segment has been removed from the log, or the log has been closed. The segment's file must then
     * not be modified, because it may have been recycled or reopened.
     */
    private boolean isReleased(Segment segment) {
        return closed || segment.seq() < oldest;
    }

    /**
     * Handles damage found while verifying a segment, normally by throwing {@code damage}. The segment's footer is
     * erased first, which makes the next startup read the whole segment and find the damage too.
     *
     * <p>The damage is ignored if the log has been closed or no longer uses the segment. This method then returns true,
     * meaning that the segment needs no further verification.
     */
    private boolean handleDamage(Segment segment, LogDamagedException damage) {
        if (isReleased(segment)) {
            return true;
        }
        removeFooter(segment);
        throw damage;
    }

    /**
     * Erases a damaged segment's footer and fsyncs the file. Without that summary, every startup reads the whole
     * segment and so finds the damage. Any thread may call this method.
     */
    void removeFooter(Segment segment) {
        SegmentHeader header = segment.header();
        int at = header.limit();
        try (LogDevice.File file = files.open(segment.name())) {
            ByteBuffer found = ByteBuffer.allocate(Footer.HEADER);
            if (file.read(at, found) == Footer.HEADER && Footer.startsAt(found, 0, header)) {
                file.write(at, ByteBuffer.allocate(Footer.HEADER));
                file.force();
            }
        } catch (UncheckedIOException e) {
            if (!isReleased(segment)) {
                throw latch.trip(segment.name(), at, "cannot mark a segment as damaged", e);
            }
        }
    }
}
