package io.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class TermRunsTest {
    /** A reference implementation that stores the term of the last compacted entry and of each later entry. */
    private static final class Plain {
        private long base;
        private final List<Long> terms = new ArrayList<>(List.of(0L));

        long last() {
            return base + terms.size() - 1;
        }

        long termAt(long index) {
            return index < base || index > last() ? -1 : terms.get((int) (index - base));
        }

        void startAt(EntryId next) {
            if (termAt(next.index()) == next.term()) {
                terms.subList(0, (int) (next.index() - base)).clear();
            } else {
                terms.clear();
                terms.add(next.term());
            }
            base = next.index();
        }
    }

    @Test
    void runLengthEncodedTermsMatchAPlainListOfTermsAfterRandomLogChanges() {
        SplittableRandom random = new SplittableRandom(7);
        for (int round = 0; round < 300; round++) {
            TermRuns runs = new TermRuns();
            Plain plain = new Plain();
            for (int step = 0; step < 60; step++) {
                change(runs, plain, random);
                compare(runs, plain);
            }
        }
    }

    private static void change(TermRuns runs, Plain plain, SplittableRandom random) {
        long last = plain.last();
        int what = random.nextInt(12);
        if (what < 2) {
            long from = plain.base + 1 + random.nextInt((int) (last - plain.base) + 1);
            runs.truncateFrom(from);
            plain.terms.subList((int) (from - plain.base), plain.terms.size()).clear();
        } else if (what == 2) {
            // Choose an entry that the log holds, holds with another term, or does not reach.
            long index = plain.base + 1 + random.nextInt((int) (last - plain.base) + 4);
            long held = plain.termAt(index);
            EntryId next = new EntryId(index, held > 0 && random.nextInt(3) > 0 ? held : Math.max(held, 1) + 1);
            runs.startAt(next);
            plain.startAt(next);
        } else {
            long term = Math.max(1, plain.terms.getLast()) + random.nextInt(2);
            runs.add(last + 1, term);
            plain.terms.add(term);
        }
    }

    private static void compare(TermRuns runs, Plain plain) {
        assertEquals(plain.last(), runs.lastIndex());
        assertEquals(new EntryId(plain.last(), plain.terms.getLast()), runs.last());
        assertEquals(new EntryId(plain.base, plain.terms.getFirst()), runs.base());
        for (long index = -1; index <= plain.last() + 1; index++) {
            assertEquals(plain.termAt(index), runs.termAt(index));
        }
        for (long term = 0; term < 8; term++) {
            long at = plain.last();
            while (at >= plain.base && plain.termAt(at) > term) {
                at--;
            }
            EntryId expected = at < plain.base ? EntryId.ZERO : new EntryId(at, plain.termAt(at));
            assertEquals(expected, runs.lastAtOrBelow(plain.last() + 3, term));
        }
    }

    @Test
    void anIndexOutsideTheLogMatchesNoTerm() {
        TermRuns runs = new TermRuns();
        runs.add(1, 3);
        assertEquals(0, runs.termAt(0));
        assertEquals(-1, runs.termAt(2));
        assertEquals(-1, runs.termAt(-4));
    }

    @Test
    void aCompactedLogKnowsTheTermOfItsLastCompactedEntryButNotOfEarlierOnes() {
        TermRuns runs = log(1, 1, 2, 2, 3);
        runs.startAt(new EntryId(3, 2));
        assertEquals(-1, runs.termAt(0));
        assertEquals(-1, runs.termAt(2));
        assertEquals(2, runs.termAt(3));
        assertEquals(new EntryId(5, 3), runs.last());
        assertEquals(EntryId.ZERO, runs.lastAtOrBelow(2, 9));
    }

    @Test
    void compactingUpToAnEntryThatTheLogLacksEmptiesTheLog() {
        for (EntryId base : List.of(new EntryId(3, 4), new EntryId(9, 2))) {
            TermRuns runs = log(1, 1, 2, 2, 3);
            runs.startAt(base);
            assertEquals(base, runs.last());
            assertEquals(base, runs.base());
            runs.add(base.index() + 1, base.term());
            assertEquals(new EntryId(base.index() + 1, base.term()), runs.last());
            runs.truncateFrom(base.index() + 1);
            assertEquals(base, runs.last());
        }
    }

    @Test
    void refusesToTruncateCompactedEntriesOrUndoACompaction() {
        TermRuns runs = log(1, 1, 2, 2, 3);
        runs.startAt(new EntryId(3, 2));
        runs.startAt(new EntryId(3, 2));
        assertEquals(5, runs.lastIndex(), "the same base again changes nothing");
        assertThrows(InvariantViolation.class, () -> runs.truncateFrom(3));
        assertThrows(InvariantViolation.class, () -> runs.startAt(new EntryId(2, 1)));
        assertThrows(InvariantViolation.class, () -> runs.startAt(new EntryId(3, 3)));
    }

    @Test
    void compactingALogDoesNotChangeAnEarlierCopyOfIt() {
        TermRuns runs = log(1, 1, 2);
        TermRuns copy = runs.copy();
        runs.startAt(new EntryId(2, 1));
        assertEquals(EntryId.ZERO, copy.base());
        assertEquals(new EntryId(2, 1), runs.copy().base());
    }

    private static TermRuns log(long... terms) {
        TermRuns runs = new TermRuns();
        for (int i = 0; i < terms.length; i++) {
            runs.add(i + 1L, terms[i]);
        }
        return runs;
    }

    @Test
    void refusesAnIndexGapAndADecreasingTerm() {
        TermRuns runs = new TermRuns();
        runs.add(1, 3);
        assertThrows(InvariantViolation.class, () -> runs.add(3, 3));
        assertThrows(InvariantViolation.class, () -> runs.add(2, 2));
    }
}
