package io.muster.log;

import java.util.Arrays;

/**
 * A sparse index from one group's entry indexes to file positions. The entries between two points follow the first
 * point in the same segment, in order and without truncated entries among them, because the first entry of a segment
 * and the first after a truncation always get a point. A lookup is a binary search and a scan of at most
 * {@link #ENTRIES_BETWEEN} entries or about {@link #BYTES_BETWEEN} bytes.
 */
final class GroupIndex {
    // The maximum number of entries between two indexed positions. Segment footers depend on it and on {@link
    // #BYTES_BETWEEN}, so changing either requires a new footer version.
    private static final int ENTRIES_BETWEEN = 64;
    private static final int BYTES_BETWEEN = 16 << 10;

    // parallel arrays, not objects: a long log has millions of points
    private long[] indexes = new long[8];
    private long[] places = new long[8];
    private int[] segments = new int[8];
    private int count;
    private boolean mustIndexNext = true;

    /**
     * Packs a log record's position into one long: the file offset of its batch in the upper half, and the record's
     * offset within that batch in the lower half.
     */
    static long place(int batchOffset, int recordOffset) {
        return (long) batchOffset << 32 | recordOffset;
    }

    /**
     * Extracts the file offset of a record's batch from {@code place}, which packs that offset and the record's offset
     * within the batch into one long.
     */
    static int batchOffset(long place) {
        return (int) (place >>> 32);
    }

    /**
     * Extracts a record's offset within its batch from {@code place}, which packs that offset and the batch's file
     * offset into one long.
     */
    static int recordOffset(long place) {
        return (int) place;
    }

    /**
     * Records the file position of a newly appended log entry, unless a short scan from the last recorded position can
     * find that entry.
     */
    void add(long index, int segment, long place) {
        if (mustIndexNext || farFromLast(index, segment, place)) {
            if (count == indexes.length) {
                indexes = Arrays.copyOf(indexes, count * 2);
                places = Arrays.copyOf(places, count * 2);
                segments = Arrays.copyOf(segments, count * 2);
            }
            indexes[count] = index;
            places[count] = place;
            segments[count] = segment;
            count++;
            mustIndexNext = false;
        }
    }

    private boolean farFromLast(long index, int segment, long place) {
        int last = count - 1;
        return segments[last] != segment
                || needsPosition(index - indexes[last], fileOffset(place) - fileOffset(places[last]));
    }

    /**
     * Returns whether this sparse index must store a log entry's file position, given the distance in entries and bytes
     * from the last position that it stored.
     */
    static boolean needsPosition(long entries, long bytes) {
        return entries >= ENTRIES_BETWEEN || bytes >= BYTES_BETWEEN;
    }

    /**
     * Returns a record's offset in its segment file. {@code place} packs the offset of the record's batch and the
     * record's offset within that batch into one long.
     */
    static long fileOffset(long place) {
        return (long) batchOffset(place) + recordOffset(place);
    }

    /**
     * Forces the file position of the next entry to be stored in this sparse index. Call it when a reader could not
     * find that entry by scanning forward from the previous one.
     */
    void interrupt() {
        mustIndexNext = true;
    }

    /** Removes the indexed positions of the entries from the given log index onward. */
    void truncate(long from) {
        while (count > 0 && indexes[count - 1] >= from) {
            count--;
        }
        mustIndexNext = true;
    }

    /**
     * Discards the file positions of compacted entries, given the log's new first index. Discards all positions if
     * {@code empty} is true, meaning that no entry remains.
     */
    void startAt(long first, boolean empty) {
        int gone = empty ? count : Math.max(0, pointOf(first));
        if (gone > 0) {
            count -= gone;
            System.arraycopy(indexes, gone, indexes, 0, count);
            System.arraycopy(places, gone, places, 0, count);
            System.arraycopy(segments, gone, segments, 0, count);
        }
        mustIndexNext |= empty;
    }

    /**
     * Returns the slot of this sparse index from which to scan for a log entry: the last slot whose log index is at
     * most {@code index}, or -1 if there is none.
     */
    int pointOf(long index) {
        int found = Arrays.binarySearch(indexes, 0, count, index);
        return found >= 0 ? found : -found - 2;
    }

    /**
     * Returns the exclusive end of the range of log indexes that slot {@code point} of this sparse index covers. That
     * is the first log index of the next slot, or {@code Long.MAX_VALUE} for the last slot.
     */
    long endOf(int point) {
        return point + 1 < count ? indexes[point + 1] : Long.MAX_VALUE;
    }

    long placeOf(int point) {
        return places[point];
    }

    int segmentOf(int point) {
        return segments[point];
    }
}
