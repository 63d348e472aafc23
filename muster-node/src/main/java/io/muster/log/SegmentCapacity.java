package io.muster.log;

import io.muster.raft.Entry;
import io.muster.raft.Write;
import io.muster.record.RecordFormat;
import java.util.List;

/** Checks entries, write batches and the number of groups against the segment size, before anything is written. */
final class SegmentCapacity {
    private final LogOptions options;
    private final Groups groups;

    SegmentCapacity(LogOptions options, Groups groups) {
        this.options = options;
        this.groups = groups;
    }

    /** Checks that a recovered log has no more groups than the configured segment size allows. */
    void checkRecoveredGroups() {
        int count = groups.count();
        if (count > options.groupsMax()) {
            String what = "the log holds " + count + " groups, segments of " + options.segmentBytes() + " bytes hold "
                    + options.groupsMax() + ": use larger segments";
            throw new LogFailedException(SegmentFiles.DIRECTORY, 0, what, null);
        }
    }

    /**
     * Returns an upper bound on the bytes that the writes will occupy in a segment. Throws if an entry is too large, or
     * if the writes would exceed the maximum number of groups.
     */
    long checkedSize(List<Write> writes) {
        long bytes = 0;
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            if (groups.find(write.group()) == null && groups.count() + writes.size() > options.groupsMax()) {
                checkNewGroups(writes);
            }
            if (write instanceof Write.Append append) {
                for (int j = 0; j < append.entries().size(); j++) {
                    bytes += RecordFormat.HEADER
                            + checkedPayloadSize(append.entries().get(j), write.group());
                }
            } else {
                bytes += LocalRecord.HARDSTATE_BYTES;
            }
        }
        // a batch that is full leaves at most one record unused, and each costs a header and padding
        long batches = 2 * bytes / Batch.PAYLOAD_TARGET + 1;
        return bytes + batches * (Batch.HEADER + options.blockBytes());
    }

    private int checkedPayloadSize(Entry entry, int group) {
        int size = entry.payload().size();
        if (size > options.payloadBytesMax()) {
            throw new IllegalArgumentException("entry " + entry.index() + " of group " + group + " has " + size
                    + " bytes, segments of " + options.segmentBytes() + " bytes hold at most "
                    + options.payloadBytesMax() + ": use larger segments or a smaller limit for commands");
        }
        return size;
    }

    private void checkNewGroups(List<Write> writes) {
        long fresh = writes.stream()
                .mapToInt(Write::group)
                .distinct()
                .filter(id -> groups.find(id) == null)
                .count();
        if (groups.count() + fresh > options.groupsMax()) {
            throw new IllegalArgumentException("more than " + options.groupsMax() + " groups in segments of "
                    + options.segmentBytes() + " bytes: use larger segments");
        }
    }

    /**
     * Returns whether a write batch of this size fits into a new segment, after the header and records with which every
     * segment begins.
     */
    boolean fitsNewSegment(long bytes) {
        long states = LocalRecord.STATE_BYTES * (long) groups.count();
        long parts = groups.count() / LocalRecord.STATES_MAX + 1L;
        long head = SegmentHeader.BYTES + 2L * options.blockBytes() + states + parts * (128 + options.blockBytes());
        return head + bytes <= SegmentHeader.limit(options.segmentBytes());
    }
}
