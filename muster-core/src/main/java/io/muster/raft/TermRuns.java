package io.muster.raft;

import java.util.Arrays;

/**
 * The term of every index of the log, as runs of equal terms: a log has far fewer terms than entries, so the term of
 * any entry is known without reading it. A log begins behind its <i>base</i>, the last entry that a snapshot covers:
 * the base itself is still known, nothing below it is. Not thread-safe.
 */
public final class TermRuns {
    // starts[i] is the first index of run i, terms[i] its term; both rise strictly. Run 0 begins with the base, which
    // is
    // (0, 0) in a log that was never compacted: so there is always one, and no case is special.
    private long[] starts = new long[8];
    private long[] terms = new long[8];
    private int count = 1;
    private long lastIndex;

    /** An empty log that begins at index 1. */
    public TermRuns() {}

    /**
     * A copy that later changes do not touch.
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
     * The entry behind which the log begins.
     *
     * @return {@link EntryId#ZERO} if the log holds everything from its first entry on
     */
    public EntryId base() {
        return new EntryId(starts[0], terms[0]);
    }

    /**
     * Last index of the log.
     *
     * @return index of the base if the log is empty
     */
    public long lastIndex() {
        return lastIndex;
    }

    /**
     * Last entry of the log.
     *
     * @return the base if the log is empty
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
        Invariant.check(index == lastIndex + 1, "S3", () -> "entry " + index + " after " + lastIndex);
        long lastTerm = terms[count - 1];
        Invariant.check(term >= lastTerm && term > 0, "S3", () -> "term " + term + " after " + lastTerm);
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
        Invariant.check(index >= lastIndex, "S3", () -> "entries up to " + index + " after " + lastIndex);
        lastIndex = index;
    }

    /**
     * Removes everything from an index on.
     *
     * @param from first removed index, above the base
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
     * Whether {@link #startAt} would keep the entries behind a new base: they belong to the same history only if this
     * log holds that entry, with that term.
     *
     * @param base the new base
     * @return false if they would go
     */
    public boolean holds(EntryId base) {
        return termAt(base.index()) == base.term();
    }

    /**
     * Lets the log begin behind another entry. Everything up to it goes. What comes after it stays if the log
     * {@linkplain #holds holds} that entry; else the log was another one, and is empty now with the base as its last
     * entry.
     *
     * @param base the new base, not before the present one
     */
    public void startAt(EntryId base) {
        Invariant.check(
                base.index() > starts[0] || base.equals(base()),
                "S14",
                () -> "the log shall begin behind " + base + ", but a snapshot covers up to " + base());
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
     * Term of an entry.
     *
     * @param index any index
     * @return its term, also that of the base; 0 for index 0 of a log that was never compacted; -1 for an index that
     *     the log does not know, below the base too, so that it matches nothing
     */
    public long termAt(long index) {
        return index < starts[0] || index > lastIndex ? -1 : terms[runOf(index)];
    }

    /**
     * Where two logs may still agree: the last entry at or below an index whose term is not above a term.
     *
     * @param index upper bound of the index
     * @param term upper bound of the term
     * @return the entry, perhaps the base; {@link EntryId#ZERO} if this log knows none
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
            // nearly all questions are about the newest term
            return count - 1;
        }
        int found = Arrays.binarySearch(starts, 0, count, index);
        return found >= 0 ? found : -found - 2;
    }
}
