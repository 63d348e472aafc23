package io.muster.testing.checker;

import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.InvariantViolation;
import java.util.Arrays;

/**
 * The terms and chained hashes of a log, without the entries. The hash at an index covers all entries up to it, so
 * equal hashes mean equal prefixes. Compacted entries are retained, so checkers need not know where a log starts. It
 * shares no code with the production log, because checkers must not trust what they check.
 */
public final class Ledger {
    private long[] terms = new long[256];
    private long[] hashes = new long[256];
    private long last;
    private long base;

    /** Creates an empty log. */
    public Ledger() {}

    /** Returns an independent copy. */
    public Ledger copy() {
        Ledger copy = new Ledger();
        copy.terms = terms.clone();
        copy.hashes = hashes.clone();
        copy.last = last;
        copy.base = base;
        return copy;
    }

    /** Returns the last index, or 0 if the log is empty. */
    public long last() {
        return last;
    }

    /** Returns the index of the last compacted entry, or 0 if there is none. */
    public long base() {
        return base;
    }

    /**
     * Marks the entries up to {@code next} as compacted. The entry {@code next} must be committed. If this log does not
     * contain {@code next}, the node is installing a snapshot. This log is then replaced by a copy of {@code committed}
     * that ends at {@code next}.
     */
    public void startAt(EntryId next, Ledger committed) {
        if (next.index() == 1 && committed.last == 0 && termAt(1) == next.term()) {
            // The bootstrap entry is committed by definition.
            committed.add(next.term(), hashAt(1));
        }
        if (committed.termAt(next.index()) != next.term()) {
            throw new InvariantViolation(
                    "S14",
                    "a log is compacted up to " + next + ", but " + committed.idAt(committed.last)
                            + " is the last entry that is committed anywhere");
        }
        if (termAt(next.index()) != next.term()) {
            terms = committed.terms.clone();
            hashes = committed.hashes.clone();
            last = next.index();
        }
        base = next.index();
    }

    /** Returns the term at an index: 0 at index 0, and -1 if there is no such entry. */
    public long termAt(long index) {
        return index >= 0 && index <= last ? terms[(int) index] : -1;
    }

    /** Returns the hash of the log up to an index: 0 at index 0, and -1 if there is no such entry. */
    public long hashAt(long index) {
        return index >= 0 && index <= last ? hashes[(int) index] : -1;
    }

    /** Returns the index and term of an entry, for failure messages. */
    public EntryId idAt(long index) {
        return new EntryId(index, Math.max(0, termAt(index)));
    }

    /** Returns whether both logs reach the index and hold the same entries up to it. */
    public boolean agrees(Ledger other, long index) {
        return index <= last && index <= other.last && hashes[(int) index] == other.hashes[(int) index];
    }

    /** Appends an entry. Only its term and a hash of the whole log up to it are stored. */
    public void add(Entry entry) {
        add(entry.term(), chain(hashAt(last), entry));
    }

    /** Appends an entry, given its term and the hash of the log that ends with it. */
    public void add(long term, long hash) {
        int at = (int) ++last;
        if (at == terms.length) {
            terms = Arrays.copyOf(terms, 2 * at);
            hashes = Arrays.copyOf(hashes, 2 * at);
        }
        terms[at] = term;
        hashes[at] = hash;
    }

    /** Removes the entry at the index and all later entries. */
    public void truncate(long from) {
        last = Math.min(last, Math.max(0, from - 1));
    }

    /**
     * Returns the hash that a log has after {@code entry} is appended, given its previous hash {@code before}. The
     * result is never -1, which stands for a missing entry.
     */
    public static long chain(long before, Entry entry) {
        long z = before * 0x9E3779B97F4A7C15L
                + entry.index() * 0xC2B2AE3D27D4EB4FL
                + entry.term() * 0x165667B19E3779F9L
                + entry.kind().code() * 31L
                + entry.payload().size()
                + ((long) entry.payload().hashCode() << 20);
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        z ^= z >>> 31;
        return z == -1 ? 0 : z;
    }
}
