package io.muster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class LogTailTest {
    /**
     * The entries in memory must be a suffix of the log after any sequence of appends, truncations, evictions and
     * compactions.
     */
    @Test
    void theEntriesInMemoryAreAlwaysASuffixOfTheUncompactedLog() {
        SplittableRandom random = new SplittableRandom(5);
        for (int round = 0; round < 200; round++) {
            LogTail tail = new LogTail(new TermRuns(), 40 * 34);
            List<Entry> log = new ArrayList<>();
            for (int step = 0; step < 150; step++) {
                change(tail, log, random);
                long first =
                        log.isEmpty() ? tail.lastIndex() + 1 : log.getFirst().index();
                assertEquals(tail.base().index() + 1, first);
                List<Entry> held = held(tail);
                assertEquals(log.subList(log.size() - held.size(), log.size()), held);
                assertEquals(List.of(), tail.slice(tail.base().index(), tail.lastIndex(), Long.MAX_VALUE));
            }
        }
    }

    private static void change(LogTail tail, List<Entry> log, SplittableRandom random) {
        long last = tail.lastIndex();
        long at = tail.base().index()
                + 1
                + random.nextInt((int) (last - tail.base().index()) + 3);
        long term = Math.max(1, tail.last().term());
        switch (random.nextInt(20)) {
            case 0 -> {
                tail.truncateFrom(at);
                log.removeIf(entry -> entry.index() >= at);
            }
            case 1 -> {
                EntryId base = new EntryId(at, tail.termAt(at) > 0 ? tail.termAt(at) : term + 1);
                boolean same = at <= last;
                tail.startAt(base);
                log.removeIf(entry -> !same || entry.index() <= at);
            }
            case 2 -> tail.trim(at);
            default -> {
                Entry entry = Probe.entry(last + 1, term + random.nextInt(2));
                tail.append(entry);
                log.add(entry);
            }
        }
    }

    private static List<Entry> held(LogTail tail) {
        for (long from = tail.base().index() + 1; from <= tail.lastIndex(); from++) {
            List<Entry> entries = tail.slice(from, tail.lastIndex(), Long.MAX_VALUE);
            if (!entries.isEmpty()) {
                return entries;
            }
        }
        return List.of();
    }

    @Test
    void compactingToAConflictingSnapshotClearsAllCachedEntries() {
        LogTail tail = new LogTail(new TermRuns(), 1000);
        for (int i = 1; i <= 5; i++) {
            tail.append(Probe.entry(i, 1));
        }
        tail.startAt(new EntryId(3, 2));
        assertEquals(new EntryId(3, 2), tail.last());
        tail.append(Probe.entry(4, 2));
        assertEquals(List.of(Probe.entry(4, 2)), tail.slice(4, 4, 1000));
    }
}
