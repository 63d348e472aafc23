package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.log.NoSpaceException;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotContent;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.testing.files.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Contract tests for a {@link SnapshotStore}. Extend this class and implement {@link #open}, as with
 * {@link LogStoreContract}. A crash is simulated by copying the directory, and corruption by flipping a bit in one of
 * its files.
 */
public abstract class SnapshotStoreContract {
    private static final LogOwner OWNER = new LogOwner(new UUID(1, 2), "n1", 42);
    private static final int MIB = 1 << 20;
    /**
     * The size of a large test snapshot, in bytes. It is deliberately a multiple of neither the snapshot chunk size nor
     * the page size.
     */
    private static final int LARGE = 9 * MIB + 4711;

    @TempDir
    @SuppressWarnings("NullAway.Init") // Injected by JUnit.
    private Path temp;

    /** Constructor for subclasses. */
    protected SnapshotStoreContract() {}

    /**
     * Opens the store under test.
     *
     * @param directory an existing directory, either empty or used by an earlier store
     * @param owner the node and cluster to which the snapshots belong
     * @return the open store
     */
    protected abstract SnapshotStore open(Path directory, LogOwner owner);

    /**
     * Returns whether committed snapshots are kept in the directory and found again by {@link #open}.
     *
     * @return false for a store that keeps them elsewhere or is not persistent; the crash and restart tests are then
     *     skipped
     */
    protected boolean outlivesTheProcess() {
        return true;
    }

    /**
     * Returns whether the snapshot store under test reports how much free space it has.
     *
     * @return false if the store's capacity is unlimited; the test of free space is then skipped
     */
    protected boolean knowsItsRoom() {
        return true;
    }

    private SnapshotStore open(String name) {
        return open(directory(name), OWNER);
    }

    private Path directory(String name) {
        return Directories.make(temp.resolve(name));
    }

    /** Simulates a crash and restart by opening a copy of the store's current files. */
    private SnapshotStore killed(String next) {
        Directories.copy(directory("a"), temp.resolve(next));
        return open(next);
    }

    private static SnapshotMark mark(long index) {
        return new SnapshotMark(new EntryId(index, 1 + index / 100), Entries.payload(index, 40));
    }

    private static byte[] content(long seed, int bytes) {
        return Entries.payload(seed, bytes).toArray();
    }

    private static SnapshotContent contentOf(byte[] all) {
        CRC32C sum = new CRC32C();
        sum.update(all);
        return new SnapshotContent(all.length, (int) sum.getValue());
    }

    /** Writes and commits a snapshot whose content is derived from its index. */
    private static void take(SnapshotStore store, int group, long index, int bytes) {
        try (SnapshotWriter writer = store.write(group, mark(index))) {
            writer.write(content(index, bytes), 0, bytes);
            writer.commit();
        }
    }

    private static void demand(SnapshotStore store, int group, long index, int bytes) {
        try (SnapshotReader reader = store.read(group, mark(index).last()).orElseThrow()) {
            assertEquals(mark(index), reader.snapshot());
            assertEquals(contentOf(content(index, bytes)), reader.content());
            assertArrayEquals(content(index, bytes), reader.readAllBytes());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aNewStoreIsEmpty() {
        try (SnapshotStore store = open("a")) {
            assertEquals(List.of(), store.marks(1));
            assertEquals(Set.of(), store.groups());
            assertEquals(Optional.empty(), store.damage(1));
            assertEquals(List.of(), store.check(1));
            assertEquals(Optional.empty(), store.read(1, mark(7).last()));
            assertEquals(Optional.empty(), store.resume(1, mark(7)));
            store.forget(1);
        }
    }

    @Test
    void snapshotsOfAnyLengthRoundTrip() {
        List<Integer> lengths = List.of(0, 1, MIB - 1, MIB, MIB + 1, LARGE);
        try (SnapshotStore store = open("a")) {
            for (int group = 0; group < lengths.size(); group++) {
                take(store, group, 7, lengths.get(group));
                demand(store, group, 7, lengths.get(group));
            }
        }
        assumeTrue(outlivesTheProcess(), "the store is not persistent");
        try (SnapshotStore store = open("a")) {
            for (int group = 0; group < lengths.size(); group++) {
                assertEquals(List.of(mark(7)), store.marks(group));
                demand(store, group, 7, lengths.get(group));
            }
        }
    }

    @Test
    void writesAndReadsMayUseAnyChunkSize() throws IOException {
        byte[] all = content(1, 2 * MIB + 357);
        try (SnapshotStore store = open("a")) {
            try (SnapshotWriter writer = store.write(1, mark(1))) {
                writer.write(all[0]);
                for (int from = 1, length = 1; from < all.length; from += length, length = length * 7 % 300_007) {
                    writer.write(all, from, Math.min(length, all.length - from));
                }
                assertEquals(all.length, writer.length());
                writer.commit();
            }
            try (SnapshotReader reader = store.read(1, mark(1).last()).orElseThrow()) {
                assertEquals(all[0] & 0xFF, reader.read());
                assertArrayEquals(Arrays.copyOfRange(all, 1, 900), reader.readNBytes(899));
                assertArrayEquals(Arrays.copyOfRange(all, 900, all.length), reader.readAllBytes());
                assertEquals(-1, reader.read());
                assertArrayEquals(Arrays.copyOfRange(all, MIB - 50, MIB + 120), reader.piece(MIB - 50, 170));
                assertEquals(all[MIB + 120] & 0xFF, reader.read());
                assertEquals(57, reader.piece(2 * MIB + 300, 1000).length);
                assertEquals(0, reader.piece(3 * MIB, 10).length);
            }
        }
    }

    @Test
    void keepsTheNewestSnapshotOfEachGroup() {
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, 500);
            take(store, -1, 10, 500);
            take(store, 1, 20, 500);
            take(store, 1, 15, 500);
            assertEquals(List.of(mark(20)), store.marks(1));
            assertEquals(List.of(mark(10)), store.marks(-1));
            assertEquals(Set.of(-1, 1), store.groups());
            assertEquals(Optional.empty(), store.read(1, mark(10).last()));
        }
    }

    @Test
    void aSnapshotIsKeptUntilItsLastReaderCloses() {
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, LARGE);
            SnapshotReader first = store.read(1, mark(10).last()).orElseThrow();
            SnapshotReader second = store.read(1, mark(10).last()).orElseThrow();
            take(store, 1, 20, 500);
            first.close();
            assertEquals(List.of(mark(20), mark(10)), store.marks(1), "newest first");
            assertArrayEquals(content(10, LARGE), second.piece(0, LARGE));
            second.close();
            second.close();
            assertEquals(List.of(mark(20)), store.marks(1));
        }
    }

    @Test
    void onlyCommittedSnapshotsSurviveACrash() {
        assumeTrue(outlivesTheProcess(), "the store is not persistent");
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, LARGE);
            try (SnapshotWriter writer = store.write(1, mark(20))) {
                writer.write(content(20, LARGE), 0, LARGE);
                try (SnapshotStore next = killed("b")) {
                    assertEquals(List.of(mark(10)), next.marks(1));
                    demand(next, 1, 10, LARGE);
                }
                writer.commit();
                try (SnapshotStore next = killed("c")) {
                    assertEquals(mark(20), next.marks(1).getFirst());
                    demand(next, 1, 20, LARGE);
                }
            }
        }
    }

    @Test
    void anUncommittedSnapshotLeavesNothingBehind() {
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, 500);
            store.write(1, mark(20)).close();
            try (SnapshotWriter writer = store.write(1, mark(20))) {
                writer.write(content(20, LARGE), 0, LARGE);
            }
            assertEquals(List.of(mark(10)), store.marks(1));
            demand(store, 1, 10, 500);
            take(store, 1, 20, 600);
            demand(store, 1, 20, 600);
        }
    }

    @Test
    void anInterruptedDownloadResumes() {
        assumeTrue(outlivesTheProcess(), "the store is not persistent");
        byte[] all = content(20, LARGE);
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, 500);
            try (SnapshotWriter writer = store.receive(1, mark(20), contentOf(all))) {
                writer.write(all, 0, 7 * MIB + 5);
                resumeDownload(killed("b"), all, 0);
            }
            assertEquals(List.of(mark(10)), store.marks(1), "a partial download must not be listed");
            assertEquals(
                    Optional.empty(), store.resume(1, mark(30)), "a different snapshot must not resume the download");
        }
        resumeDownload(open("a"), all, 1);
    }

    /**
     * Resumes an interrupted snapshot download and completes it. Asserts that the store had kept at least {@code
     * atLeast} bytes of the first attempt.
     */
    private static void resumeDownload(SnapshotStore next, byte[] all, int atLeast) {
        try (next) {
            Optional<SnapshotWriter> left = next.resume(1, mark(20));
            assertTrue(left.isPresent() || atLeast == 0, "the partial download was lost");
            try (SnapshotWriter writer = left.orElseGet(() -> next.receive(1, mark(20), contentOf(all)))) {
                assertEquals(contentOf(all), writer.expected());
                while (writer.recover()) {
                    assertTrue(writer.length() <= all.length);
                }
                int there = (int) writer.length();
                assertTrue(there >= atLeast && there <= 7 * MIB + 5, () -> there + " bytes are left");
                writer.write(all, there, all.length - there);
                writer.commit();
            }
            assertEquals(List.of(mark(20)), next.marks(1));
            assertEquals(Optional.empty(), next.resume(1, mark(20)));
            demand(next, 1, 20, all.length);
        }
    }

    @Test
    void aCorruptedDownloadIsRefused() {
        byte[] all = content(20, LARGE);
        SnapshotContent other = new SnapshotContent(LARGE, contentOf(all).checksum() + 1);
        SnapshotContent longer = new SnapshotContent(LARGE + 1, contentOf(all).checksum());
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, 500);
            for (SnapshotContent announced : List.of(other, longer)) {
                try (SnapshotWriter writer = store.receive(1, mark(20), announced)) {
                    writer.write(all, 0, LARGE);
                    assertThrows(SnapshotDamagedException.class, writer::commit);
                }
                assertEquals(List.of(mark(10)), store.marks(1));
                assertEquals(
                        Optional.empty(), store.resume(1, mark(20)), "an abandoned download must not be resumable");
            }
        }
    }

    @Test
    void aNewDownloadReplacesThePreviousOne() {
        byte[] all = content(20, LARGE);
        try (SnapshotStore store = open("a")) {
            for (int index : List.of(20, 30)) {
                try (SnapshotWriter writer = store.receive(1, mark(index), contentOf(all))) {
                    writer.write(all, 0, 2 * MIB);
                }
            }
            assertEquals(Optional.empty(), store.resume(1, mark(20)));
            take(store, 1, 40, 500);
            assertEquals(Optional.empty(), store.resume(1, mark(30)), "an obsolete download must be removed");
        }
    }

    @Test
    void refusesASnapshotLargerThanTheFreeSpace() {
        assumeTrue(knowsItsRoom(), "the store has no limit");
        try (SnapshotStore store = open("a")) {
            SnapshotContent huge = new SnapshotContent(1L << 60, 5);
            assertThrows(NoSpaceException.class, () -> store.receive(1, mark(10), huge));
            assertEquals(Optional.empty(), store.resume(1, mark(10)));
            take(store, 1, 20, 500);
            demand(store, 1, 20, 500);
        }
    }

    @Test
    void aCorruptSnapshotFailsItsReadAndIsNotListedUntilItIsReplaced() {
        assumeTrue(outlivesTheProcess(), "there are no files to damage");
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, LARGE);
            take(store, 2, 10, 500);
        }
        byte[] some = Arrays.copyOfRange(content(10, LARGE), LARGE - 1000, LARGE - 950);
        assumeTrue(Directories.flip(directory("a"), some), "the files do not contain the content verbatim");
        try (SnapshotStore store = open("a")) {
            try (SnapshotReader reader = store.read(1, mark(10).last()).orElseThrow()) {
                assertThrows(SnapshotDamagedException.class, reader::readAllBytes);
            }
            assertTrue(store.damage(1).isPresent());
            assertEquals(List.of(), store.marks(1));
            assertEquals(Optional.empty(), store.read(1, mark(10).last()));
            assertEquals(1, store.check(1).size());
            assertEquals(Set.of(1, 2), store.groups());
            assertEquals(List.of(), store.check(2), "the other group must be undamaged");
            take(store, 1, 10, LARGE);
            demand(store, 1, 10, LARGE);
            assertEquals(List.of(), store.check(1), "retaking the snapshot must repair it");
            take(store, 1, 20, 500);
            assertEquals(List.of(mark(20)), store.marks(1));
            assertFalse(store.damage(1).isPresent());
            assertEquals(List.of(), store.check(1));
        }
    }

    @Test
    void forgettingAGroupDeletesOnlyItsData() {
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, LARGE);
            take(store, 2, 10, 500);
            store.receive(1, mark(20), new SnapshotContent(500, 5)).close();
            try (SnapshotReader reader = store.read(1, mark(10).last()).orElseThrow()) {
                store.forget(1);
                assertArrayEquals(
                        content(10, LARGE), reader.piece(0, LARGE), "an open reader must be able to read to the end");
            }
            assertEquals(Set.of(2), store.groups());
            assertEquals(List.of(), store.marks(1));
            assertEquals(Optional.empty(), store.resume(1, mark(20)));
        }
        assumeTrue(outlivesTheProcess(), "the store is not persistent");
        try (SnapshotStore store = open("a")) {
            assertEquals(Set.of(2), store.groups());
            demand(store, 2, 10, 500);
        }
    }

    @Test
    void supportsConcurrentUse() throws Exception {
        int threads = 4;
        try (SnapshotStore store = open("a");
                ExecutorService pool = Executors.newFixedThreadPool(threads)) {
            List<Future<?>> all = new ArrayList<>();
            for (int thread = 0; thread < threads; thread++) {
                int group = thread;
                all.add(pool.submit(() -> {
                    for (int index = 1; index <= 8; index++) {
                        take(store, group, index, 300_000 * index);
                        demand(store, group, index, 300_000 * index);
                        assertEquals(List.of(mark(index)), store.marks(group));
                    }
                }));
            }
            for (Future<?> each : all) {
                each.get(60, TimeUnit.SECONDS);
            }
            assertEquals(Set.of(0, 1, 2, 3), store.groups());
        }
    }

    @Test
    void refusesToOpenTheSnapshotsOfAnotherCluster() {
        assumeTrue(outlivesTheProcess(), "the store is not persistent");
        try (SnapshotStore store = open("a")) {
            take(store, 1, 10, 500);
        }
        LogOwner other = new LogOwner(new UUID(3, 4), OWNER.nodeId(), OWNER.nodeKey());
        assertThrows(LogFailedException.class, () -> open(directory("a"), other).close());
        SnapshotStore store = open("a");
        demand(store, 1, 10, 500);
        store.close();
        store.close();
    }
}
