package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogOwner;
import io.muster.log.LogStats;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.TermRuns;
import io.muster.raft.Write;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * Contract tests for a {@link LogStore}. Extend this class and implement {@link #open} to inherit the tests:
 *
 * <pre>{@code
 * final class OurLogTest extends LogStoreContract {
 *     @Override
 *     protected LogStore open(Path directory, LogOwner owner) {
 *         return new OurLog(directory, owner);
 *     }
 * }
 * }</pre>
 *
 * <p>A crash is simulated by copying the directory while the log is open, which preserves what a killed process would
 * leave. The additional losses of a power failure are not tested. A log that keeps its data outside the directory
 * cannot be tested this way and must override {@link #outlivesTheProcess()}.
 */
public abstract class LogStoreContract extends LogRecoveryRules {
    /** Constructor for subclasses. */
    protected LogStoreContract() {}

    /**
     * Opens the log under test.
     *
     * @param directory an existing directory, either empty or used by an earlier log
     * @param owner the node and cluster to which the log belongs
     * @return the open log
     */
    @Override
    protected abstract LogStore open(Path directory, LogOwner owner);

    /**
     * Returns whether the log under test is persistent, so that fsynced data is still there when {@link #open} reopens
     * it.
     *
     * @return false for a log that is not persistent; the crash and restart tests are then skipped
     */
    @Override
    protected boolean outlivesTheProcess() {
        return true;
    }

    /**
     * Returns the size, in bytes, of the largest log entry payload that the tests write.
     *
     * @return by default 8 MiB, the default limit on the size of a command, plus 4 KiB for its headers
     */
    protected int payloadBytesMax() {
        return (8 << 20) + (4 << 10);
    }

    @Test
    void anUnknownGroupHasAnEmptyLogAndTheInitialHardState() {
        try (LogStore log = open("a")) {
            Restored restored = log.restored(7);
            assertEquals(HardState.INITIAL, restored.hardState());
            assertEquals(EntryId.ZERO, restored.terms().last());
            assertEquals(Set.of(), log.groups());
            assertEquals(List.of(), log.read(7, 1, 10, 1000));
        }
    }

    @Test
    void readsBackWhatWasWritten() {
        try (LogStore log = open("a")) {
            List<Entry> entries = Entries.of(1, 200, 3, 50);
            log.write(List.of(new Write.Append(1, 1, entries)));
            assertEquals(entries, log.read(1, 1, 200, Long.MAX_VALUE), "entries must be readable before the fsync");
            log.force();
            assertEquals(entries, log.read(1, 1, 200, Long.MAX_VALUE));
            assertEquals(entries.subList(99, 120), log.read(1, 100, 120, Long.MAX_VALUE));
            assertEquals(entries.subList(199, 200), log.read(1, 200, 900, Long.MAX_VALUE));
            assertEquals(List.of(), log.read(1, 201, 900, Long.MAX_VALUE));
            assertEquals(List.of(), log.read(1, 5, 4, Long.MAX_VALUE));
        }
    }

    @Test
    void aReadReturnsAtLeastOneEntryAndOtherwiseKeepsToItsByteLimit() {
        try (LogStore log = open("a")) {
            List<Entry> entries = Entries.of(1, 10, 1, 100);
            log.write(List.of(new Write.Append(1, 1, entries)));
            log.force();
            assertEquals(entries.subList(2, 3), log.read(1, 3, 10, 1));
            assertEquals(entries.subList(2, 4), log.read(1, 3, 10, 2 * 132 + 131));
            assertEquals(entries.subList(2, 5), log.read(1, 3, 10, 3 * 132));
        }
    }

    @Test
    void keepsTheNewestHardState() {
        try (LogStore log = open("a")) {
            log.write(List.of(Entries.vote(1, 1, 1, 5), Entries.vote(1, 2, 2, 6)));
            log.write(List.of(Entries.vote(1, 3, 3, 0), Entries.vote(1, 4, 3, 9)));
            log.force();
            assertEquals(new HardState(3, 9, 0), log.restored(1).hardState());
        }
    }

    @Test
    void truncatedEntriesAreReplaced() {
        try (LogStore log = open("a")) {
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 9, 1, 20))));
            log.write(List.of(new Write.TruncateSuffix(1, 2, 5, 2), new Write.Append(1, 3, Entries.of(5, 7, 2, 30))));
            log.write(List.of(new Write.TruncateSuffix(1, 4, 7, 3), new Write.Append(1, 5, Entries.of(7, 8, 3, 40))));
            log.force();
            List<Entry> expected = new ArrayList<>(Entries.of(1, 4, 1, 20));
            expected.addAll(Entries.of(5, 6, 2, 30));
            expected.addAll(Entries.of(7, 8, 3, 40));
            assertEquals(expected, log.read(1, 1, 99, Long.MAX_VALUE));
            for (int i = 0; i < expected.size(); i++) {
                assertEquals(expected.subList(i, i + 1), log.read(1, i + 1, 99, 0));
            }
            TermRuns terms = log.restored(1).terms();
            assertEquals(new EntryId(8, 3), terms.last());
            assertEquals(1, terms.termAt(4));
            assertEquals(2, terms.termAt(5));
        }
    }

    @Test
    void truncatingEverythingLeavesAnEmptyLog() {
        try (LogStore log = open("a")) {
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 3, 1, 20)), new Write.TruncateSuffix(1, 2, 1, 2)));
            assertEquals(List.of(), log.read(1, 1, 9, 1000));
            log.write(List.of(new Write.Append(1, 3, Entries.of(1, 2, 2, 20))));
            assertEquals(Entries.of(1, 2, 2, 20), log.read(1, 1, 9, 1000));
        }
    }

    @Test
    void groupsDoNotDisturbEachOther() {
        try (LogStore log = open("a")) {
            for (int i = 1; i <= 50; i++) {
                log.write(List.of(
                        new Write.Append(1, i, Entries.of(i, i, 1, 30)),
                        new Write.Append(2, i, Entries.of(i, i, 4, 60))));
            }
            log.write(List.of(
                    new Write.TruncateSuffix(1, 51, 11, 2), new Write.SaveHardState(2, 51, new HardState(4, 3, 50))));
            log.force();
            assertEquals(Entries.of(1, 10, 1, 30), log.read(1, 1, 99, Long.MAX_VALUE));
            assertEquals(Entries.of(1, 50, 4, 60), log.read(2, 1, 99, Long.MAX_VALUE));
            assertEquals(HardState.INITIAL, log.restored(1).hardState());
            assertEquals(new HardState(4, 3, 50), log.restored(2).hardState());
            assertEquals(Set.of(1, 2), log.groups());
        }
    }

    @Test
    void everyKindOfEntryRoundTrips() {
        try (LogStore log = open("a")) {
            List<Entry> entries = new ArrayList<>();
            for (EntryKind kind : EntryKind.values()) {
                entries.add(new Entry(entries.size() + 1, 1, kind, Entries.payload(entries.size(), 11)));
            }
            log.write(List.of(new Write.Append(1, 1, entries)));
            assertEquals(entries, log.read(1, 1, 99, 1000));
        }
    }

    @Test
    void aCompactedLogStartsAfterTheCompactionPoint() {
        try (LogStore log = open("a")) {
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 200, 1, 20))));
            log.write(List.of(new Write.CompactPrefix(1, 2, new EntryId(120, 1))));
            log.force();
            TermRuns terms = log.restored(1).terms();
            assertEquals(new EntryId(120, 1), terms.base());
            assertEquals(new EntryId(200, 1), terms.last());
            assertEquals(List.of(), log.read(1, 120, 200, Long.MAX_VALUE));
            assertEquals(Entries.of(121, 200, 1, 20), log.read(1, 121, 999, Long.MAX_VALUE));
            log.write(List.of(
                    new Write.TruncateSuffix(1, 3, 121, 2), new Write.Append(1, 4, Entries.of(121, 130, 2, 5))));
            assertEquals(Entries.of(121, 130, 2, 5), log.read(1, 121, 999, Long.MAX_VALUE));
        }
    }

    @Test
    void compactingToAnEntryNotInTheLogEmptiesIt() {
        try (LogStore log = open("a")) {
            for (EntryId base : List.of(new EntryId(12, 2), new EntryId(40, 1))) {
                int group = (int) base.term();
                log.write(List.of(
                        new Write.Append(group, 1, Entries.of(1, 20, 1, 20)), new Write.CompactPrefix(group, 2, base)));
                assertEquals(base, log.restored(group).terms().last());
                long next = base.index() + 1;
                assertEquals(List.of(), log.read(group, next, 99, 1000));
                log.write(List.of(new Write.Append(group, 3, Entries.of(next, next + 3, 3, 20))));
                assertEquals(Entries.of(next, next + 3, 3, 20), log.read(group, next, 99, 1000));
            }
        }
    }

    @Test
    void theRestoredStateListsTheConfigurationEntries() {
        try (LogStore log = open("a")) {
            List<Entry> configs = new ArrayList<>();
            for (int i = 1; i <= 4; i++) {
                Entry config = new Entry(5L * i, 1, EntryKind.CONFIG, Entries.payload(i, 30));
                log.write(List.of(
                        new Write.Append(1, i, Entries.of(5L * i - 4, 5L * i - 1, 1, 20)),
                        new Write.Append(1, i, List.of(config))));
                configs.add(config);
            }
            assertEquals(configs, log.restored(1).configs());
            log.write(List.of(new Write.TruncateSuffix(1, 5, 20, 2)));
            assertEquals(configs.subList(0, 3), log.restored(1).configs());
            log.write(List.of(new Write.CompactPrefix(1, 6, new EntryId(5, 1))));
            assertEquals(configs.subList(1, 3), log.restored(1).configs());
            log.write(List.of(new Write.CompactPrefix(1, 7, new EntryId(12, 2))));
            assertEquals(List.of(), log.restored(1).configs());
        }
    }

    @Test
    void aGroupWithoutEntriesRetainsNoLogSpace() {
        try (LogStore log = open("a")) {
            assertEquals(0, log.span(1));
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 20, 1, 20))));
            assertTrue(log.span(1) >= 20 * 52);
            log.write(List.of(new Write.CompactPrefix(1, 2, new EntryId(20, 1))));
            assertEquals(0, log.span(1));
        }
    }

    @Test
    void forgettingAGroupDeletesOnlyItsData() {
        try (LogStore log = open("a")) {
            log.write(List.of(
                    new Write.Append(1, 1, Entries.of(1, 5, 1, 20)),
                    new Write.SaveHardState(1, 2, new HardState(1, 7, 3)),
                    new Write.Append(2, 1, Entries.of(1, 5, 1, 20))));
            log.forget(1);
            log.forget(9);
            log.force();
            assertEquals(Set.of(2), log.groups());
            assertEquals(Restored.empty().hardState(), log.restored(1).hardState());
            assertEquals(List.of(), log.read(1, 1, 5, 1000));
            assertEquals(0, log.span(1));
            assertEquals(5, log.read(2, 1, 5, 1000).size());
            if (outlivesTheProcess()) {
                try (LogStore next = killed("b")) {
                    assertEquals(Set.of(2), next.groups());
                    assertEquals(5, next.read(2, 1, 5, 1000).size());
                }
            }
        }
    }

    @Test
    void aDeletedGroupCanBeWrittenAgain() {
        try (LogStore log = open("a")) {
            log.write(List.of(
                    new Write.Append(1, 1, Entries.of(1, 5, 1, 20)),
                    new Write.SaveHardState(1, 2, new HardState(1, 7, 5))));
            log.force();
            log.forget(1);
            log.write(List.of(
                    new Write.SaveHardState(1, 1, new HardState(1, 7, 0)),
                    new Write.Append(1, 2, Entries.of(1, 2, 1, 20))));
            log.force();
            assertEquals(2, log.read(1, 1, 5, 1000).size());
            if (outlivesTheProcess()) {
                try (LogStore next = killed("b")) {
                    assertEquals(new HardState(1, 7, 0), next.restored(1).hardState());
                    assertEquals(2, next.read(1, 1, 5, 1000).size());
                }
            }
        }
    }

    @Test
    void reportsOperationCounts() {
        try (LogStore log = open("a")) {
            log.prepare();
            log.write(List.of());
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 5, 2, 10)), Entries.vote(1, 2, 2, 5)));
            log.force();
            log.mark();
            log.read(1, 2, 4, 1000);
            LogStats stats = log.stats();
            assertEquals(1, stats.units());
            assertEquals(2, stats.writes());
            assertEquals(5, stats.entries());
        }
    }

    @Test
    void manyGroupsShareALog() {
        int groups = 300;
        try (LogStore log = open("a")) {
            for (int round = 1; round <= 3; round++) {
                List<Write> writes = new ArrayList<>();
                for (int group = 1; group <= groups; group++) {
                    writes.add(new Write.Append(group, 2L * round, Entries.of(round, round, group, 30)));
                    writes.add(new Write.SaveHardState(group, 2L * round + 1, new HardState(group, 0, round)));
                }
                log.write(writes);
                log.force();
            }
            demandGroups(log, groups);
            try (LogStore next = killed("b")) {
                demandGroups(next, groups);
            }
        }
    }

    private static void demandGroups(LogStore log, int groups) {
        for (int group = 1; group <= groups; group++) {
            assertEquals(new HardState(group, 0, 3), log.restored(group).hardState());
            assertEquals(Entries.of(1, 3, group, 30), log.read(group, 1, 9, Long.MAX_VALUE));
        }
    }

    @Test
    void storesACommandOfTheMaximumSize() {
        try (LogStore log = open("a")) {
            Entry large = new Entry(1, 1, EntryKind.COMMAND, Entries.payload(1, payloadBytesMax()));
            log.write(List.of(new Write.Append(1, 1, List.of(large))));
            log.force();
            assertEquals(List.of(large), log.read(1, 1, 1, 0));
        }
    }

    @Test
    void prepareMayRunConcurrentlyWithWrites() throws Exception {
        try (LogStore log = open("a");
                ExecutorService background = Executors.newSingleThreadExecutor()) {
            for (int i = 1; i <= 40; i++) {
                Future<?> preparing = background.submit(log::prepare);
                long last = 20L * i;
                log.write(List.of(new Write.Append(1, i, Entries.of(last - 19, last, 1, 100))));
                log.write(List.of(new Write.CompactPrefix(1, i, new EntryId(last - 10, 1))));
                log.force();
                assertEquals(Entries.of(last - 9, last, 1, 100), log.read(1, last - 9, last, Long.MAX_VALUE));
                preparing.get(30, TimeUnit.SECONDS);
            }
            try (LogStore next = killed("b")) {
                assertEquals(new EntryId(790, 1), next.restored(1).terms().base());
                assertEquals(Entries.of(791, 800, 1, 100), next.read(1, 791, 999, Long.MAX_VALUE));
            }
        }
    }

    @Test
    void cannotBeUsedAfterItWasClosed() {
        LogStore log = open("a");
        log.close();
        log.close();
        log.prepare(); // Its background thread may outlive close().
        assertThrows(RuntimeException.class, log::force);
        assertThrows(RuntimeException.class, () -> log.write(List.of(Entries.vote(1, 1, 1, 1))));
    }
}
