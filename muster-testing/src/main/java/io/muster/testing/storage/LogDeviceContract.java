package io.muster.testing.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.muster.log.LogDevice;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.testing.files.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Contract tests for a {@link LogDevice}. Extend this class and implement {@link #open}, as with
 * {@link LogStoreContract}. A node keeps its snapshots on the device, so a device that passes supports taking, finding
 * and sending them.
 */
public abstract class LogDeviceContract {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final int CHUNK = 4 << 10;

    @TempDir
    @SuppressWarnings("NullAway.Init") // Injected by JUnit.
    private Path temp;

    /** Constructor for subclasses. */
    protected LogDeviceContract() {}

    /**
     * Opens the device under test.
     *
     * @param directory an existing directory, either empty or used by an earlier device
     * @return the device
     */
    protected abstract LogDevice open(Path directory);

    /**
     * Returns whether the device under test is persistent, so that fsynced data is still there when {@link #open}
     * reopens it.
     *
     * @return false for a device whose files are lost when the process ends
     */
    protected boolean outlivesTheProcess() {
        return true;
    }

    private LogDevice files() {
        return open(Directories.make(temp.resolve("a")));
    }

    private static ByteBuffer bytes(int... values) {
        ByteBuffer buffer = ByteBuffer.allocate(values.length);
        for (int value : values) {
            buffer.put((byte) value);
        }
        return buffer.flip();
    }

    private static ByteBuffer read(LogDevice.File file, long position, int length) {
        ByteBuffer target = ByteBuffer.allocate(length);
        int count = file.read(position, target);
        assertEquals(count, target.position());
        return target.flip();
    }

    @Test
    void aPreallocatedFileIsZeroFilledAndKeepsItsSize() {
        try (LogDevice.File file = files().create("log/a", 10_000)) {
            assertEquals(10_000, file.size());
            assertEquals(ByteBuffer.allocate(10_000), read(file, 0, 20_000));
            ByteBuffer source = bytes(1, 2);
            file.write(1_000, source, bytes(3));
            assertFalse(source.hasRemaining(), "a write must consume its buffer");
            file.force();
            assertEquals(10_000, file.size());
            assertEquals(bytes(0, 1, 2, 3, 0), read(file, 999, 5));
            assertEquals(bytes(0, 0), read(file, 9_998, 5));
            assertEquals(bytes(), read(file, 10_000, 5));
            assertEquals(bytes(), read(file, 99_999, 5));
        }
    }

    @Test
    void aFileCreatedEmptyGrows() {
        try (LogDevice.File file = files().create("snap/a", 0)) {
            assertEquals(0, file.size());
            file.write(0, bytes(1, 2, 3));
            file.write(3, bytes(4));
            file.write(1, bytes(9));
            assertEquals(4, file.size());
            assertEquals(bytes(1, 9, 3, 4), read(file, 0, 9));
        }
    }

    @Test
    void allHandlesOfAFileSeeTheSameContent() {
        LogDevice files = files();
        try (LogDevice.File one = files.create("a", 100);
                LogDevice.File other = files.open("a")) {
            one.write(50, bytes(7));
            assertEquals(bytes(7), read(other, 50, 1));
        }
    }

    @Test
    void listingADirectoryReturnsOnlyItsOwnFileNamesInOrder() {
        LogDevice files = files();
        assertEquals(List.of(), files.list("log"));
        for (String name : List.of("log/b", "log/a", "snap/c", "node.id")) {
            files.create(name, 10).close();
        }
        assertEquals(List.of("a", "b"), files.list("log"));
        assertEquals(List.of("c"), files.list("snap"));
        assertEquals(List.of("node.id"), files.list(""));
        assertTrue(files.exists("log/a"));
        assertFalse(files.exists("log/c"));
    }

    @Test
    void aRenamedFileTakesThePlaceOfAnother() {
        LogDevice files = files();
        try (LogDevice.File file = files.create("old", 0)) {
            file.write(0, bytes(1));
        }
        try (LogDevice.File file = files.create("new", 0)) {
            file.write(0, bytes(2));
        }
        files.rename("new", "old");
        files.forceDirectory("");
        assertEquals(List.of("old"), files.list(""));
        try (LogDevice.File file = files.open("old")) {
            assertEquals(bytes(2), read(file, 0, 5));
        }
        files.delete("old");
        assertFalse(files.exists("old"));
    }

    @Test
    void refusesToCreateAnExistingFileOrOpenAMissingOne() {
        LogDevice files = files();
        files.create("a", 1).close();
        assertThrows(UncheckedIOException.class, () -> files.create("a", 1));
        assertThrows(UncheckedIOException.class, () -> files.open("b"));
        assertThrows(UncheckedIOException.class, () -> files.rename("b", "c"));
    }

    @Test
    void onlyACommittedSnapshotSurvivesACrash() throws IOException {
        assumeTrue(outlivesTheProcess(), "the device is not persistent");
        byte[] content = Entries.payload(1, 10 * CHUNK + 7).toArray();
        SnapshotMark first = new SnapshotMark(new EntryId(5, 1), Payload.EMPTY);
        SnapshotStore store = SnapshotStore.open(files(), CLUSTER, CHUNK);
        try (SnapshotWriter writer = store.write(1, first)) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        try (SnapshotWriter writer = store.write(1, new SnapshotMark(new EntryId(9, 1), Payload.EMPTY))) {
            writer.write(content, 0, 5 * CHUNK);
            LogDevice left = open(Directories.copy(temp.resolve("a"), temp.resolve("b")));
            SnapshotStore next = SnapshotStore.open(left, CLUSTER, CHUNK);
            assertEquals(List.of(first), next.marks(1));
            try (SnapshotReader reader = next.read(1, first.last()).orElseThrow()) {
                assertArrayEquals(content, reader.readNBytes(content.length + 1));
            }
            assertEquals(1, left.list("snap").size());
        }
    }
}
