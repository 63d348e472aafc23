package io.muster.log;

import io.muster.raft.EntryKind;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds a segment's {@link Footer} batch by batch, within the space reserved for it. */
final class FooterBuilder {
    /**
     * A run of one group's consecutive log entries that the segment's footer lists as one item. The group's next entry
     * may still extend it.
     */
    private static final class Open {
        int at;
        long next = -1;
        long term;
        // The last point that GroupIndex will create.
        long pointIndex;
        long pointOffset;
    }

    private final SegmentHeader segment;
    private final ByteBuffer stretches;
    private final TreeMap<Integer, Open> open = new TreeMap<>();
    private final List<ByteBuffer> configs = new ArrayList<>();
    private final TreeMap<Integer, ByteBuffer> hardStates = new TreeMap<>();
    private int left;

    FooterBuilder(SegmentHeader segment) {
        this.segment = segment;
        this.left = segment.bytes() - segment.limit() - Footer.HEADER;
        this.stretches = ByteBuffer.allocate(left);
    }

    /**
     * Adds the entry positions, configurations and hard states in a batch of log records to the footer.
     *
     * @return the offset of the first damaged record in the payload, or -1 if all records are intact
     */
    int add(int batchOffset, ByteBuffer payload) {
        int at = 0;
        while (at < payload.limit()) {
            int length = RecordFormat.validLength(payload.position(at));
            if (length == 0) {
                return at;
            }
            int type = RecordFormat.type(payload, at);
            int group = RecordFormat.group(payload, at);
            if (type < RecordFormat.LOCAL_TYPES) {
                long place = GroupIndex.place(batchOffset, Batch.HEADER + at);
                entry(group, RecordFormat.index(payload, at), RecordFormat.term(payload, at), place);
            }
            if (type == EntryKind.CONFIG.code() && take(length)) {
                configs.add(copy(payload, at, length));
            }
            if (type == LocalRecord.HARDSTATE && (hardStates.containsKey(group) || take(length))) {
                hardStates.put(group, copy(payload, at, length));
            }
            at += length;
        }
        return -1;
    }

    /** Reserves space in the footer, and returns false if it is full. After one failure, all later calls fail too. */
    private boolean take(int bytes) {
        left = left < bytes ? -1 : left - bytes;
        return left >= 0;
    }

    private static ByteBuffer copy(ByteBuffer payload, int at, int length) {
        return ByteBuffer.allocate(length).put(0, payload, at, length);
    }

    private void entry(int group, long index, long term, long place) {
        Open last = open.computeIfAbsent(group, _ -> new Open());
        long offset = GroupIndex.fileOffset(place);
        boolean follows = last.next == index;
        boolean point = !follows || GroupIndex.needsPosition(index - last.pointIndex, offset - last.pointOffset);
        if (point) {
            last.pointIndex = index;
            last.pointOffset = offset;
        }
        if (!point && term == last.term) {
            stretches.putInt(last.at + 4, stretches.getInt(last.at + 4) + 1);
        } else if (take(Footer.STRETCH)) {
            last.at = stretches.position();
            last.term = term;
            stretches.putInt(group).putInt(1).putLong(index).putLong(term).putLong(place);
        }
        last.next = index + 1;
    }

    /**
     * Returns the encoded footer. Call this method after the segment's last batch has been added.
     *
     * @param next the first record of the next segment, which states where this segment ends
     * @return null if the footer exceeds its reserved space, in which case every startup reads the whole segment
     */
    @Nullable
    ByteBuffer finish(SegmentLink next) {
        boolean overwrites = (long) next.prevEndBlock() * segment.blockBytes() > segment.limit();
        if (left < 0 || overwrites) {
            return null;
        }
        int count = stretches.position() / Footer.STRETCH;
        ByteBuffer footer = ByteBuffer.allocate(segment.bytes() - segment.limit() - left);
        footer.position(Footer.HEADER).put(stretches.flip());
        configs.forEach(footer::put);
        hardStates.values().forEach(footer::put);
        Footer.seal(footer.flip(), count, segment, next);
        return footer;
    }
}
