package io.muster.raft;

import java.util.Arrays;

/**
 * The term of every log index, stored as runs of equal terms. A log has far fewer terms than entries, so any term can
 * be looked up without reading the entry. A log starts after its <i>base</i>, the last entry that a snapshot covers.
 * The term of the base is known; earlier terms are not. Not thread-safe.
 */
public final class TermRuns {
    // The first log index of each run, where a run is a sequence of entries with the same term. The parallel array
    // terms holds the term of each run. Both arrays increase strictly. The first run always exists: it starts
    // at the last compacted entry, or at index 0 with term 0 if nothing was compacted.
    private long[] starts = new long[8];
    private long[] terms = new long[8];
    private int count = 1;
    private long lastIndex;

    /** Creates the term table of an empty log, whose first entry will have index 1. */
    public TermRuns() {}

    /**
     * Returns an independent copy.
     *
     * @return the copy
     */
    public TermRuns copy() {
        TermRuns copy = new TermRuns();
        copy.starts = starts.clone();
        copy.terms = terms.clone();
        copy.count = count;
        copy.lastIndex = lastIndex;
        return copy;
    }

    /**
     * Returns the entry after which the log starts.
     *
     * @return the last compacted entry, or {@link EntryId#ZERO} if the log has never been compacted
     */
    public EntryId base() {
        return new EntryId(starts[0], terms[0]);
    }

    /**
     * Returns the last index of the log.
     *
     * @return the last index, which is that of the last compacted entry if the log is empty
     */
    public long lastIndex() {
        return lastIndex;
    }

    /**
     * Returns the id of the last entry of the log.
     *
     * @return the last entry, which is the last compacted entry if the log is empty
     */
    public EntryId last() {
        return new EntryId(lastIndex, terms[count - 1]);
    }

    /**
     * Adds the next entry.
     *
     * @param index exactly the last index plus one
     * @param term not below the term of the last entry
     */
    public void add(long index, long term) {
        Invariant.check(
                index == lastIndex + 1, "S3", () -> "entry " + index + " does not follow the last index " + lastIndex);
        long lastTerm = terms[count - 1];
        Invariant.check(
                term >= lastTerm && term > 0, "S3", () -> "term " + term + " is invalid after term " + lastTerm);
        if (term > lastTerm) {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, count * 2);
                terms = Arrays.copyOf(terms, count * 2);
            }
            starts[count] = index;
            terms[count] = term;
            count++;
        }
        lastIndex = index;
    }

    /**
     * Adds entries of the same term as the last one.
     *
     * @param index the new last index, not below the present one
     */
    public void extendTo(long index) {
        Invariant.check(
                index >= lastIndex, "S3", () -> "new last index " + index + " is below the last index " + lastIndex);
        lastIndex = index;
    }

    /**
     * Removes the entry at an index and all later entries.
     *
     * @param from index of the first entry to remove, which must come after the last compacted entry
     */
    public void truncateFrom(long from) {
        Invariant.check(
                from > starts[0], "S14", () -> "truncation from " + from + ", but a snapshot covers up to " + base());
        if (from > lastIndex) {
            return;
        }
        lastIndex = from - 1;
        while (starts[count - 1] > lastIndex) {
            count--;
        }
    }

    /**
     * Returns whether the log contains an entry with the given index and term. The last compacted entry counts as
     * contained. {@link #startAt} uses this test to decide whether the log agrees with a snapshot, and thus whether the
     * entries after the snapshot can be kept.
     *
     * @param base the id of the entry to look for
     * @return false if {@code startAt} would discard all entries
     */
    public boolean holds(EntryId base) {
        return termAt(base.index()) == base.term();
    }

    /**
     * Removes all entries up to and including {@code base}. Later entries are kept if the log {@linkplain #holds
     * contains} that entry. Otherwise the log has diverged and becomes empty, with {@code base} as its last entry.
     *
     * @param base the last entry to compact, not before the last one compacted so far
     */
    public void startAt(EntryId base) {
        Invariant.check(
                base.index() > starts[0] || base.equals(base()),
                "S14",
                () -> "cannot start the log after " + base + ": a snapshot covers up to " + base());
        if (holds(base)) {
            int run = runOf(base.index());
            count -= run;
            System.arraycopy(starts, run, starts, 0, count);
            System.arraycopy(terms, run, terms, 0, count);
        } else {
            count = 1;
            terms[0] = base.term();
            lastIndex = base.index();
        }
        starts[0] = base.index();
    }

    /**
     * Returns the term of the entry at an index, or -1 if it is unknown. Terms are known from the last compacted entry
     * to the end of the log.
     *
     * @param index any index
     * @return the term, or -1, which matches no term; 0 for index 0 of a log that was never compacted
     */
    public long termAt(long index) {
        return index < starts[0] || index > lastIndex ? -1 : terms[runOf(index)];
    }

    /**
     * Returns the last entry whose index is at most {@code index} and whose term is at most {@code term}. Given an
     * entry of another log, this is the last point up to that entry at which the two logs can agree.
     *
     * @param index upper bound of the index
     * @param term upper bound of the term
     * @return the entry, which may be the last compacted one, or {@link EntryId#ZERO} if there is none
     */
    public EntryId lastAtOrBelow(long index, long term) {
        long at = Math.min(index, lastIndex);
        for (int run = at < starts[0] ? -1 : runOf(at); run >= 0; run--) {
            if (terms[run] <= term) {
                return new EntryId(at, terms[run]);
            }
            at = starts[run] - 1;
        }
        return EntryId.ZERO;
    }

    private int runOf(long index) {
        if (index >= starts[count - 1]) {
            // Most lookups are for the newest term.
            return count - 1;
        }
        int found = Arrays.binarySearch(starts, 0, count, index);
        return found >= 0 ? found : -found - 2;
    }
}
