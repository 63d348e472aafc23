package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.spi.BlobStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class MvBlobsTest {
    private static byte[] value(int seed) {
        byte[] bytes = new byte[4000];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    @Test
    void freedSpaceIsReusedAndAnInterruptDisturbsNothing(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("blobs-1.mv"), "left by a crash");
        try (BlobStore blobs = new MvBlobProvider().open(directory)) {
            Thread.currentThread().interrupt();
            ArrayDeque<Long> brief = new ArrayDeque<>();
            long[] kept = new long[200];
            for (int i = 0; i < 20_000; i++) {
                long id = blobs.put("g", value(i));
                if (i % 100 == 0) {
                    kept[i / 100] = id;
                } else if (brief.add(id) && brief.size() > 1000) {
                    blobs.free("g", brief.removeFirst());
                }
            }
            for (int i = 0; i < kept.length; i++) {
                assertArrayEquals(value(i * 100), blobs.get("g", kept[i]));
            }
            assertTrue(Thread.interrupted());
            assertThrows(IllegalStateException.class, () -> blobs.get("g", kept[0] + 1));
            assertEquals(1, directory.toFile().list().length);
            long size = directory.toFile().listFiles()[0].length();
            assertTrue(size < 20_000_000, size + " bytes for 4.8 MB of 80 MB written");
        }
        assertEquals(0, directory.toFile().list().length);
    }

    @Test
    void anOrderlyCloseKeepsTheValuesThatTheNextProcessClaims(@TempDir Path directory) {
        BlobStore first = new MvBlobProvider().open(directory);
        long claimed = first.putOrClaim("g", 11, value(1));
        long unclaimed = first.putOrClaim("g", 22, value(2));
        long moved = first.putOrClaim("moved", 11, value(3));
        first.closeForReuse();

        BlobStore second = new MvBlobProvider().open(directory);
        assertEquals(claimed, second.putOrClaim("g", 11, value(1)));
        assertTrue(second.putOrClaim("g", 11, value(1)) > unclaimed, "a value is claimed once");
        second.freeUnclaimed("g");
        assertThrows(IllegalStateException.class, () -> second.get("g", unclaimed));
        second.closeForReuse();

        try (BlobStore third = new MvBlobProvider().open(directory)) {
            assertArrayEquals(value(1), third.get("g", third.putOrClaim("g", 11, new byte[0])));
            assertThrows(IllegalStateException.class, () -> third.get("moved", moved));
        }
    }

    @Test
    void anUnreadableFileIsReplaced(@TempDir Path directory) throws IOException {
        Files.write(directory.resolve("blobs-kept.mv"), value(9));
        try (BlobStore blobs = new MvBlobProvider().open(directory)) {
            assertArrayEquals(value(1), blobs.get("g", blobs.putOrClaim("g", 11, value(1))));
        }
    }

    @Test
    void aKeptFileWithOneChangedByteIsBuiltAgain(@TempDir Path place) throws IOException {
        byte[] body = new byte[100_000];
        new SplittableRandom(1).nextBytes(body);
        MvBlobs first = MvBlobs.open(place);
        first.putOrClaim("g", 7, body);
        first.closeForReuse();
        Path kept = place.resolve("blobs-kept.mv");
        byte[] stored = Files.readAllBytes(kept);
        stored[stored.length / 2] ^= 1;
        Files.write(kept, stored);
        try (MvBlobs second = MvBlobs.open(place)) {
            assertArrayEquals(body, second.get("g", second.putOrClaim("g", 7, body)));
        }
    }
}
