package io.muster.snapshot;

import static io.muster.snapshot.Snapshots.CHUNK;
import static io.muster.snapshot.Snapshots.content;
import static io.muster.snapshot.Snapshots.mark;
import static io.muster.snapshot.Snapshots.read;
import static io.muster.snapshot.Snapshots.take;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice;
import io.muster.log.FileDevice;
import io.muster.log.LogFailedException;
import io.muster.log.NoSpaceException;
import io.muster.raft.EntryId;
import io.muster.raft.SnapshotMark;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the file-based store. The contract in muster-testing covers what all stores share. */
class SnapshotStoreTest {
    private final CrashDevice disk = new CrashDevice();
    private final SnapshotStore store = Snapshots.open(disk);

    @Test
    void snapshotsOfAnyLengthRoundTrip() {
        for (int bytes : List.of(0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 10 * CHUNK, 12 * CHUNK + 7)) {
            int group = bytes + 1;
            take(store, group, 7, bytes);
            assertArrayEquals(content(7, bytes), read(store, group, mark(7)));
            SnapshotStore again = Snapshots.open(disk);
            assertEquals(List.of(mark(7)), again.marks(group));
            assertArrayEquals(content(7, bytes), read(again, group, mark(7)));
        }
    }

    @Test
    void snapshotsRoundTripOnRealFilesWithTheDefaultChunkSize(@TempDir Path directory) {
        byte[] all = content(5, 3 * SnapshotStore.CHUNK_BYTES_MAX + 4711);
        SnapshotStore real =
                SnapshotStore.open(new FileDevice(directory), Snapshots.CLUSTER, SnapshotStore.CHUNK_BYTES_MAX);
        for (int index = 1; index <= 3; index++) {
            try (SnapshotWriter writer = real.write(1, mark(index))) {
                writer.write(all, 0, all.length);
                writer.commit();
            }
        }
        real = SnapshotStore.open(new FileDevice(directory), Snapshots.CLUSTER, CHUNK);
        assertEquals(List.of(mark(3)), real.marks(1));
        assertArrayEquals(all, read(real, 1, mark(3)));
        assertEquals(1, new FileDevice(directory).list("snap").size());
    }

    @Test
    void onlyTheNewestSnapshotOfEachGroupIsKept() {
        take(store, 1, 10, 500);
        take(store, -1, 10, 500);
        take(store, 1, 20, 500);
        take(store, 1, 15, 500);
        assertEquals(List.of(mark(20)), store.marks(1));
        assertEquals(List.of(mark(10)), store.marks(-1));
        assertEquals(2, disk.list("snap").size());
        assertEquals(Optional.empty(), store.read(1, mark(10).last()));
        assertEquals(List.of(), store.marks(2));
    }

    @Test
    void aSnapshotIsKeptUntilItsLastReaderCloses() {
        take(store, 1, 10, 500);
        SnapshotReader first = store.read(1, mark(10).last()).orElseThrow();
        SnapshotReader second = store.read(1, mark(10).last()).orElseThrow();
        take(store, 1, 20, 500);
        first.close();
        assertEquals(List.of(mark(20), mark(10)), store.marks(1));
        assertArrayEquals(content(10, 500), second.piece(0, 500));
        second.close();
        second.close();
        assertEquals(List.of(mark(20)), store.marks(1));
        assertEquals(1, disk.list("snap").size());
        assertThrows(IllegalStateException.class, second::read);
    }

    @Test
    void aNewerSnapshotRemovesAnOlderPartialDownload() {
        SnapshotContent expected = new SnapshotContent(1000, 5);
        for (int index : List.of(10, 20, 30)) {
            SnapshotWriter writer = store.receive(1, mark(index), expected);
            writer.write(content(1, 500), 0, 500);
            writer.close();
            assertEquals(1, disk.list("snap").size(), "one download a group");
        }
        take(store, 1, 25, 500);
        assertEquals(500, recovered(store.resume(1, mark(30)).orElseThrow()));
        take(store, 1, 30, 500);
        assertEquals(1, disk.list("snap").size());
        assertEquals(Optional.empty(), store.resume(1, mark(30)));
    }

    private static long recovered(SnapshotWriter writer) {
        try (writer) {
            while (writer.recover()) {
                assertTrue(writer.length() <= writer.expected().bytes());
            }
            return writer.length();
        }
    }

    @Test
    void anUncommittedSnapshotLeavesNoFile() {
        take(store, 1, 10, 500);
        store.write(1, mark(20)).close();
        try (SnapshotWriter writer = store.write(1, mark(20))) {
            writer.write(content(20, 500), 0, 500);
        }
        assertEquals(List.of(mark(10)), store.marks(1));
        assertEquals(1, disk.list("snap").size());
    }

    @Test
    void aDiskErrorAtAnyStepOfWritingASnapshotLeavesThePreviousOneReadable() {
        int refused = 0;
        for (int operation = 0; operation < 100; operation++) {
            CrashDevice other = new CrashDevice();
            SnapshotStore failing = Snapshots.open(other);
            take(failing, 1, 10, 1500);
            int[] left = {operation};
            other.failWith((op, name) -> {
                if (left[0]-- == 0) {
                    throw CrashDevice.refusal(op + " of " + name);
                }
            });
            try {
                take(failing, 1, 20, 1500);
                assertEquals(mark(20), failing.marks(1).getFirst());
            } catch (UncheckedIOException e) {
                refused++;
                assertEquals(List.of(mark(10)), failing.marks(1));
                assertArrayEquals(content(10, 1500), read(failing, 1, mark(10)));
                assertTrue(
                        other.list("snap").stream().allMatch(name -> name.endsWith(".snap")),
                        "no partial file remains");
            }
            other.failWith((op, name) -> {});
            take(failing, 1, 30, 1500);
            assertEquals(List.of(mark(30)), failing.marks(1));
            // A failed directory sync leaves a complete snapshot, which the store finds at its next start.
            take(Snapshots.open(other), 1, 40, 1500);
            assertEquals(1, other.list("snap").size(), "files after a failure of operation " + operation);
        }
        assertEquals(28, refused, "create, header, 15 chunks, 7 forces, trailer, force, rename, directory force");
    }

    @Test
    void aDownloadDoesNotStartWithoutEnoughFreeSpace() {
        disk.room(1000);
        SnapshotContent large = new SnapshotContent(1001, 5);
        NoSpaceException refused = assertThrows(NoSpaceException.class, () -> store.receive(1, mark(10), large));
        assertTrue(String.valueOf(refused.getMessage()).contains("the snapshot needs 1001 bytes and 1000 are left"));
        assertEquals(List.of(), disk.list("snap"));
    }

    @Test
    void aDamagedNewestSnapshotIsReportedAndTheOlderOneStaysAvailable() {
        take(store, 1, 10, 500);
        assertTrue(store.read(1, mark(10).last()).isPresent(), "read when the process ends");
        take(store, 1, 20, 500);
        String newest = "snap/" + disk.list("snap").getLast();
        byte[] bytes = disk.bytes(newest).clone();
        bytes[bytes.length - 1] ^= 1;
        disk.replace(newest, bytes);
        assertEquals(Optional.empty(), store.damage(1), "nobody has looked yet");

        SnapshotStore again = Snapshots.open(disk);
        SnapshotDamagedException damage = again.damage(1).orElseThrow();
        assertEquals(newest, damage.file());
        assertEquals(bytes.length - 24, damage.offset());
        assertEquals(List.of(mark(10)), again.marks(1), "the caller compares it with the log");
        assertEquals(Optional.empty(), again.read(1, mark(20).last()));
        assertEquals(2, disk.list("snap").size(), "nothing is deleted before there is something better");

        take(again, 1, 15, 500);
        assertEquals(Optional.empty(), again.damage(1));
        assertEquals(List.of(mark(15)), again.marks(1));
        assertEquals(1, disk.list("snap").size());
    }

    @Test
    void aSnapshotOfAnotherClusterOrANewerVersionStopsTheNode() {
        take(store, 1, 10, 500);
        LogFailedException foreign =
                assertThrows(LogFailedException.class, () -> SnapshotStore.open(disk, new UUID(9, 9), CHUNK));
        assertTrue(String.valueOf(foreign.getMessage()).contains("of cluster " + Snapshots.CLUSTER));
        String name = "snap/" + disk.list("snap").getFirst();
        byte[] bytes = disk.bytes(name).clone();
        bytes[13] = 2;
        SnapshotCorrupter.reseal(bytes);
        disk.replace(name, bytes);
        LogFailedException newer = assertThrows(LogFailedException.class, () -> Snapshots.open(disk));
        assertTrue(String.valueOf(newer.getMessage()).contains("format 2,"), newer::toString);
    }

    @Test
    void aSnapshotAtIndexZeroIsRejected() {
        assertThrows(IllegalArgumentException.class, () -> new SnapshotMark(EntryId.ZERO, mark(1).members()));
    }
}
