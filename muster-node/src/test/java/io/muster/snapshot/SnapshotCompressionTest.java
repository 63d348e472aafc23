package io.muster.snapshot;

import static io.muster.snapshot.Snapshots.mark;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SnapshotCompressionTest {
    private final CrashDevice disk = new CrashDevice();

    private static SnapshotContent write(SnapshotStore store, int level, byte[] content) {
        if (level > 0) {
            assertTrue(store.compress(level));
        }
        try (SnapshotWriter writer = store.write(1, mark(7))) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        try (SnapshotReader reader = store.read(1, mark(7).last()).orElseThrow()) {
            return reader.content();
        }
    }

    private static byte[] file(LogDevice device) {
        try (LogDevice.File file = device.open("snap/" + device.list("snap").getFirst())) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            file.read(0, bytes);
            return bytes.array();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 99, 100, 101, 1000})
    void readingACompressedSnapshotFromAnOffsetReturnsTheOriginalBytes(int length) {
        byte[] content = Snapshots.content(1, length);
        assertEquals(write(Snapshots.open(new CrashDevice()), 0, content), write(Snapshots.open(disk), 3, content));
        try (SnapshotReader reader =
                Snapshots.open(disk).read(1, mark(7).last()).orElseThrow()) {
            for (int from : new int[] {length / 2, length, 0}) {
                assertArrayEquals(Arrays.copyOfRange(content, from, length), reader.piece(from, length));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 9})
    void aSnapshotOfRandomBytesAndZerosCompressesToAboutTheSizeOfTheRandomBytes(int level, @TempDir Path directory) {
        int chunk = SnapshotStore.CHUNK_BYTES_MAX;
        byte[] content = Arrays.copyOf(Snapshots.content(1, chunk), 3 * chunk + 5);
        LogDevice real = new FileDevice(directory);
        SnapshotStore store = SnapshotStore.open(real, Snapshots.CLUSTER, chunk);
        write(store, level, content);
        assertEquals(chunk, file(real).length, chunk / 50.0);
        assertArrayEquals(content, Snapshots.read(store, 1, mark(7)));
    }

    @Test
    void aDownloadResumesWhenCompressionIsEnabled() {
        byte[] content = Snapshots.content(1, 350);
        SnapshotContent expected = write(Snapshots.open(new CrashDevice()), 3, content);
        SnapshotStore store = Snapshots.open(disk);
        store.compress(3);
        try (SnapshotWriter writer = store.receive(1, mark(7), expected)) {
            writer.write(content, 0, 150);
        }
        try (SnapshotWriter writer = store.resume(1, mark(7)).orElseThrow()) {
            assertTrue(writer.recover());
            writer.write(content, 100, 250);
            writer.commit();
        }
        assertArrayEquals(content, Snapshots.read(store, 1, mark(7)));
    }

    @Test
    void aCompressedSnapshotWithAnyCorruptByteOrTruncationIsReportedAsDamaged() {
        write(Snapshots.open(disk), 3, "apples, pears, ".repeat(17).getBytes(StandardCharsets.UTF_8));
        String name = "snap/" + disk.list("snap").getFirst();
        byte[] intact = file(disk);
        for (int at = 0; at < intact.length; at++) {
            byte[] flipped = intact.clone();
            flipped[at] ^= (byte) 0xff;
            for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, at))) {
                disk.replace(name, damaged);
                SnapshotStore store = Snapshots.open(disk);
                store.check(1);
                assertTrue(store.damage(1).isPresent(), "at " + at);
            }
        }
    }
}
