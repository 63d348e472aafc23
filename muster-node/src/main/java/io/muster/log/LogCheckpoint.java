package io.muster.log;

import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of all groups at one point in the log. Recovery starts from the newest checkpoint and reads older data only
 * for the entries that it references. A segment can therefore be deleted once a checkpoint that needs nothing in it is
 * durable.
 *
 * @param offset the offset of its first batch in the segment
 * @param firstBatch the number of its first batch; each part is one batch
 * @param parts the payloads, in the layout documented at {@link LocalRecord}
 */
record LogCheckpoint(int offset, long firstBatch, List<ByteBuffer> parts) {
    LogCheckpoint {
        parts = List.copyOf(parts);
    }

    /** Returns the sequence number of the log batch that holds the last part of this checkpoint. */
    long lastBatch() {
        return firstBatch + parts.size() - 1;
    }

    /**
     * Reassembles checkpoints (the saved state of all groups), each of which may be split over several write batches of
     * a log segment.
     */
    static final class Assembly {
        private final List<ByteBuffer> parts = new ArrayList<>();
        private int offset;
        private long firstBatch;
        private @Nullable LogCheckpoint first;
        private @Nullable LogCheckpoint newest;

        /** Returns the segment's first checkpoint, or null until all records of that checkpoint have been added. */
        @Nullable
        LogCheckpoint first() {
            return first;
        }

        /** Returns the newest complete checkpoint found in the segment so far, or null if there is none. */
        @Nullable
        LogCheckpoint newest() {
            return newest;
        }

        /**
         * Examines the next batch of a segment, and collects it if it is part of a checkpoint. The caller must skip the
         * segment's first batch, which only identifies the previous segment.
         *
         * @return false if the batch is a malformed or out-of-order checkpoint part, or is an ordinary batch before the
         *     first checkpoint is complete
         */
        boolean add(Batch batch, int at, ByteBuffer payload) {
            if (!batch.is(Batch.CHECKPOINT)) {
                parts.clear(); // A later checkpoint was torn, and the log continued after its intact parts.
                return first != null;
            }
            if (RecordFormat.validLength(payload) != payload.limit()
                    || payload.limit() < RecordFormat.HEADER + LocalRecord.PART_BYTES) {
                return false;
            }
            ByteBuffer part = ByteBuffer.allocate(payload.limit() - RecordFormat.HEADER);
            part.put(payload.slice(RecordFormat.HEADER, part.limit())).flip();
            int number = part.getInt(0);
            int count = part.getInt(4);
            int states = part.getInt(8);
            if (number == 0) {
                parts.clear();
                offset = at;
                firstBatch = batch.batchSeq();
            }
            if (number != parts.size()
                    || number >= count
                    || states < 0
                    || part.limit() != LocalRecord.PART_BYTES + (long) states * LocalRecord.STATE_BYTES) {
                return false;
            }
            parts.add(part);
            if (parts.size() == count) {
                newest = new LogCheckpoint(offset, firstBatch, parts);
                first = first == null ? newest : first;
                parts.clear();
            }
            return true;
        }
    }
}
