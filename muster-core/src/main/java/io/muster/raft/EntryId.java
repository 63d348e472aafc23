package io.muster.raft;

/**
 * The index and term of an entry. Two logs that contain the same id are identical up to it (log matching).
 *
 * @param index position in the log, 0 only for the empty log
 * @param term term of the leader that created the entry, 0 only for the empty log
 */
public record EntryId(long index, long term) {
    /** Index 0 and term 0, which stands for the position before the first log entry. */
    public static final EntryId ZERO = new EntryId(0, 0);

    /** Checks that neither the index nor the term is negative. */
    public EntryId {
        if (index < 0 || term < 0) {
            throw new IllegalArgumentException("negative entry id: index=" + index + " term=" + term);
        }
    }

    /**
     * Compares two logs by the election restriction (Raft thesis, section 3.6.1): the later term wins, then the longer
     * log.
     *
     * @param other last entry of the other log
     * @return true if a log that ends here is at least as up to date as one that ends at {@code other}
     */
    public boolean atLeastAsUpToDateAs(EntryId other) {
        return term != other.term ? term > other.term : index >= other.index;
    }
}
