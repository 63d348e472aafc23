package io.muster.raft;

import java.util.List;

/**
 * One entry of the replicated log.
 *
 * @param index the position in the log, starting at 1
 * @param term term of the leader that created it, from 1
 * @param kind the type of the entry
 * @param payload the content of the entry
 */
public record Entry(long index, long term, EntryKind kind, Payload payload) {
    /** Bytes that an entry takes on disk and on the wire in addition to its payload. */
    public static final int OVERHEAD = 32;

    /** Checks that index and term are positive. */
    public Entry {
        if (index < 1 || term < 1) {
            throw new IllegalArgumentException(
                    "invalid entry with index=" + index + " term=" + term + ": both must be at least 1");
        }
    }

    /**
     * Returns the index and term.
     *
     * @return the id of this entry
     */
    public EntryId id() {
        return new EntryId(index, term);
    }

    /**
     * Returns the size that counts towards limits and flow-control windows.
     *
     * @return payload size plus {@link #OVERHEAD}
     */
    public int bytes() {
        return OVERHEAD + payload.size();
    }

    /**
     * Returns the total size of several entries.
     *
     * @param entries a list with random access
     * @return the sum of their {@link #bytes()}
     */
    public static long bytes(List<Entry> entries) {
        long bytes = 0;
        for (int i = 0; i < entries.size(); i++) {
            bytes += entries.get(i).bytes();
        }
        return bytes;
    }
}
