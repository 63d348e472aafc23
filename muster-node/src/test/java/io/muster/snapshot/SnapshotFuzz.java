package io.muster.snapshot;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.fuzz.Allocation;
import io.muster.fuzz.Bytes;
import io.muster.log.ImageDevice;
import io.muster.log.LogFailedException;
import io.muster.raft.SnapshotMark;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.CRC32C;

/**
 * Fuzzes complete and partly downloaded snapshot files, with or without recomputed checksums.
 *
 * <p>A snapshot is rejected with the location of the damage, or its content encodes to the same bytes. A partial
 * download is discarded or completes correctly; forged checksums are detected before it is committed. No stored length
 * may cause an allocation.
 */
public final class SnapshotFuzz {
    private static final String NAME = "snap/00000001-000000000000000a-0000000000000001";
    private static final SnapshotMark MARK = Snapshots.mark(10);
    private static final int RESEALED = 1;
    private static final int PART = 2;
    private static final byte[] WHOLE = Snapshots.content(1, 3 * Snapshots.CHUNK + 9);

    private SnapshotFuzz() {}

    /**
     * Reads one fuzzer input as a snapshot file.
     *
     * @param input a byte of flags, then the file
     */
    public static void fuzzerTestOneInput(byte[] input) {
        Bytes bytes = new Bytes(input);
        int flags = bytes.u8();
        byte[] file = bytes.rest();
        if ((flags & RESEALED) != 0) {
            SnapshotCorrupter.reseal(file);
        }
        Allocation.bounded(file.length, () -> {
            if ((flags & PART) == 0) {
                read(file);
            } else {
                recover(file);
            }
        });
    }

    private static void read(byte[] file) {
        ImageDevice disk = new ImageDevice();
        disk.files.put(NAME + ".snap", file.clone());
        try {
            SnapshotStore store = Snapshots.open(disk);
            if (store.damage(1).isPresent()) {
                throw store.damage(1).get();
            }
            SnapshotMark mark = store.marks(1).getFirst();
            byte[] content = Snapshots.read(store, 1, mark);
            assertArrayEquals(withoutMinor(file), rewritten(file, mark, content), "the only bytes that say this");
        } catch (SnapshotDamagedException e) {
            demandPlace(e.file(), e.offset(), file);
        } catch (LogFailedException e) {
            demandPlace(e.file(), e.offset(), file);
        }
        assertArrayEquals(file, disk.files.get(NAME + ".snap"), "nothing was changed");
    }

    private static void demandPlace(String name, long offset, byte[] file) {
        assertEquals(NAME + ".snap", name);
        assertTrue(offset >= 0 && offset <= file.length, "names a place in it");
    }

    /** Returns a copy with the minor version set to 0. Higher minor versions are accepted but never written. */
    private static byte[] withoutMinor(byte[] file) {
        byte[] plain = file.clone();
        plain[14] = 0;
        plain[15] = 0;
        if (!Arrays.equals(file, plain)) {
            SnapshotCorrupter.reseal(plain);
        }
        return plain;
    }

    private static byte[] rewritten(byte[] file, SnapshotMark mark, byte[] content) {
        ImageDevice disk = new ImageDevice();
        int chunkBytes = ByteBuffer.wrap(file).getInt(36);
        SnapshotStore store = SnapshotStore.open(disk, Snapshots.CLUSTER, chunkBytes);
        try (SnapshotWriter writer = store.write(1, mark)) {
            writer.write(content, 0, content.length);
            writer.commit();
        }
        return Objects.requireNonNull(disk.files.get(NAME + ".snap"));
    }

    private static void recover(byte[] file) {
        ImageDevice disk = new ImageDevice();
        CRC32C crc = new CRC32C();
        crc.update(WHOLE);
        SnapshotContent expected = new SnapshotContent(WHOLE.length, (int) crc.getValue());
        disk.files.put(String.format("%s-%016x-%08x.part", NAME, expected.bytes(), expected.checksum()), file.clone());
        SnapshotStore store = Snapshots.open(disk);
        try (SnapshotWriter writer = store.resume(1, MARK).orElseGet(() -> store.receive(1, MARK, expected))) {
            while (writer.length() < WHOLE.length && writer.recover()) {
                assertTrue(writer.length() <= WHOLE.length);
            }
            int from = (int) writer.length();
            writer.write(WHOLE, from, WHOLE.length - from);
            writer.commit();
            assertArrayEquals(WHOLE, Snapshots.read(store, 1, MARK));
        } catch (SnapshotDamagedException e) {
            assertEquals(List.of(), disk.list("snap"), "a forged chunk: all of it is fetched anew");
            int differsAt = Arrays.mismatch(file, rewritten(chunks(), MARK, WHOLE));
            assertTrue(differsAt >= 0 && differsAt < file.length, "a true beginning was taken for damage");
        }
    }

    /** Returns the seed inputs: complete, partial and truncated snapshots. */
    public static Map<String, byte[]> seeds() {
        Map<String, byte[]> seeds = new LinkedHashMap<>();
        for (int bytes : List.of(0, 1, Snapshots.CHUNK, 2 * Snapshots.CHUNK + 5)) {
            byte[] file = rewritten(chunks(), MARK, Arrays.copyOf(WHOLE, bytes));
            for (int flags = 0; flags <= (RESEALED | PART); flags++) {
                seeds.put("content-" + bytes + "-" + flags, seed(flags, file, file.length));
                seeds.put("cut-" + bytes + "-" + flags, seed(flags, file, file.length - 30));
            }
        }
        return seeds;
    }

    private static byte[] chunks() {
        return ByteBuffer.allocate(64).putInt(36, Snapshots.CHUNK).array();
    }

    private static byte[] seed(int flags, byte[] file, int length) {
        byte[] seed = new byte[1 + length];
        seed[0] = (byte) flags;
        System.arraycopy(file, 0, seed, 1, length);
        return seed;
    }
}
