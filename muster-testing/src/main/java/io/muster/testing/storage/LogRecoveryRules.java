package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import io.muster.testing.files.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The part of {@link LogStoreContract} that reopens a log after a stop, a crash or damage to its files. */
abstract class LogRecoveryRules extends LogRules {
    private static final LogOwner OWNER = new LogOwner(new UUID(1, 2), "n1", 42);

    @TempDir
    @SuppressWarnings("NullAway.Init") // Injected by JUnit.
    private Path temp;

    abstract LogStore open(Path directory, LogOwner owner);

    abstract boolean outlivesTheProcess();

    @Override
    final LogStore open(String name) {
        return open(directory(name), OWNER);
    }

    private Path directory(String name) {
        return Directories.make(temp.resolve(name));
    }

    /** Simulates a crash and restart by opening a copy of the log's current files. */
    final LogStore killed(String next) {
        assumeTrue(outlivesTheProcess(), "the log is not persistent");
        Directories.copy(directory("a"), temp.resolve(next));
        return open(next);
    }

    @Test
    void syncedWritesSurviveACrash() {
        try (LogStore log = open("a")) {
            log.write(List.of(
                    new Write.Append(1, 1, Entries.of(1, 70, 1, 40)),
                    new Write.CompactPrefix(1, 2, new EntryId(20, 1))));
            log.write(List.of(
                    new Write.TruncateSuffix(1, 3, 66, 2),
                    new Write.Append(1, 4, Entries.of(66, 68, 2, 10)),
                    new Write.SaveHardState(1, 5, new HardState(2, 7, 60))));
            log.force();
            try (LogStore next = killed("b")) {
                Restored restored = next.restored(1);
                assertEquals(new HardState(2, 7, 60), restored.hardState());
                assertEquals(Set.of(1), next.groups());
                assertEquals(new EntryId(20, 1), restored.terms().base());
                assertEquals(new EntryId(68, 2), restored.terms().last());
                assertEquals(1, restored.terms().termAt(65));
                assertEquals(log.restored(1).configs(), restored.configs());
                assertEquals(Entries.of(21, 65, 1, 40), next.read(1, 21, 65, Long.MAX_VALUE));
                assertEquals(Entries.of(66, 68, 2, 10), next.read(1, 66, 99, Long.MAX_VALUE));
                next.write(List.of(new Write.Append(1, 1, Entries.of(69, 69, 2, 10))));
                assertEquals(Entries.of(66, 69, 2, 10), next.read(1, 66, 99, Long.MAX_VALUE));
            }
        }
    }

    @Test
    void aCrashLosesOnlyASuffixOfTheUnsyncedWrites() {
        try (LogStore log = open("a")) {
            log.write(List.of(new Write.Append(1, 1, Entries.of(1, 10, 1, 40)), Entries.vote(1, 2, 1, 5)));
            log.force();
            for (int i = 11; i <= 30; i++) {
                log.write(List.of(
                        new Write.Append(1, i, Entries.of(i, i, 1, 900)),
                        new Write.SaveHardState(2, i, new HardState(i, 0, 0))));
            }
            try (LogStore next = killed("b")) {
                assertEquals(new HardState(1, 5, 0), next.restored(1).hardState());
                long last = next.restored(1).terms().lastIndex();
                long term = next.restored(2).hardState().term();
                assertTrue(last >= 10, () -> "10 entries were fsynced, but the log has " + last);
                assertTrue(
                        term == last || term == last - 1 || (last == 10 && term == 0),
                        () -> "entry " + last + " and term " + term + " were not written one after the other");
                assertEquals(Entries.of(1, 10, 1, 40), next.read(1, 1, 10, Long.MAX_VALUE));
                assertEquals(Entries.of(11, last, 1, 900), next.read(1, 11, 99, Long.MAX_VALUE));
            }
        }
    }

    /**
     * Checks that a log with one flipped bit either refuses to open or still has all fsynced data. A log that silently
     * opened in an earlier state could erase acknowledged writes on every node.
     */
    @Test
    void aLogWithAFlippedBitIsEitherRefusedOrHasAllSyncedData() throws IOException {
        assumeTrue(outlivesTheProcess(), "the log is not persistent");
        LogDamageCheck.of(temp, directory -> open(directory, OWNER)).flipBits();
    }

    @Test
    void aLogWithATruncatedFileIsEitherRefusedOrHasAllSyncedData() throws IOException {
        assumeTrue(outlivesTheProcess(), "the log is not persistent");
        LogDamageCheck.of(temp, directory -> open(directory, OWNER)).truncateFiles();
    }

    @Test
    void aCleanStopKeepsUnsyncedWrites() {
        assumeTrue(outlivesTheProcess(), "the log is not persistent");
        for (int start = 0; start < 4; start++) {
            try (LogStore log = open("a")) {
                assertEquals(5L * start, log.restored(1).terms().lastIndex());
                log.write(List.of(new Write.Append(1, 1, Entries.of(5L * start + 1, 5L * start + 5, 1, 40))));
            }
        }
        try (LogStore log = open("a")) {
            assertEquals(Entries.of(1, 20, 1, 40), log.read(1, 1, 99, Long.MAX_VALUE));
        }
    }

    @Test
    void refusesToOpenTheLogOfAnotherNodeOrCluster() {
        assumeTrue(outlivesTheProcess(), "the log is not persistent");
        open("a").close();
        LogOwner node = new LogOwner(OWNER.clusterId(), "n2", 43);
        LogOwner cluster = new LogOwner(new UUID(3, 4), OWNER.nodeId(), OWNER.nodeKey());
        for (LogOwner other : List.of(node, cluster)) {
            assertThrows(
                    LogFailedException.class, () -> open(directory("a"), other).close(), other::toString);
        }
        open("a").close();
    }
}
