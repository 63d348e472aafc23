package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogDamagedException;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Recovery of an MVStore log after power failures and damage. */
@Tag("slow")
final class MvRecoveryTest {
    private static final LogOwner OWNER = new LogOwner(new UUID(5, 6), "n1", 7);
    private static final String FORCED = MvLog.NAME + ForcedVersion.SUFFIX;
    private static final int BLOCK = 4096;

    @TempDir
    Path directory;

    private LogStore open() {
        return MvLog.open(directory, OWNER);
    }

    private static Entry entry(long index, int bytes) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) (index | 1));
        return new Entry(index, 1, EntryKind.COMMAND, Payload.wrap(payload));
    }

    private static void append(LogStore log, long from, long to, int bytes) {
        for (long index = from; index <= to; index++) {
            log.write(List.of(new Write.Append(1, index, List.of(entry(index, bytes)))));
            log.force();
        }
    }

    private byte[] bytes(String name) throws IOException {
        return Files.readAllBytes(directory.resolve(name));
    }

    private void install(byte[] store, byte[] forced) throws IOException {
        Files.write(directory.resolve(MvLog.NAME), store);
        Files.write(directory.resolve(FORCED), forced);
    }

    /** Each block of the last commit is lost in turn, then all but that block. Longer logs reuse freed space. */
    @ParameterizedTest
    @ValueSource(ints = {3, 40, 127, 150})
    void aTornLastCommitIsCut(int entries) throws IOException {
        byte[] before;
        byte[] forced;
        byte[] after;
        try (LogStore log = open()) {
            append(log, 1, entries, 300);
            before = bytes(MvLog.NAME);
            forced = bytes(FORCED);
            append(log, entries + 1, entries + 1, 10_000);
            after = bytes(MvLog.NAME);
        }
        int length = Math.max(before.length, after.length);
        before = Arrays.copyOf(before, length);
        after = Arrays.copyOf(after, length);
        List<byte[]> torn = new ArrayList<>();
        for (int at = 0; at < length; at += BLOCK) {
            if (!Arrays.equals(before, at, at + BLOCK, after, at, at + BLOCK)) {
                torn.add(after.clone());
                System.arraycopy(before, at, torn.getLast(), at, BLOCK);
                torn.add(before.clone());
                System.arraycopy(after, at, torn.getLast(), at, BLOCK);
            }
        }
        assertTrue(torn.size() >= 6);
        for (byte[] store : torn) {
            install(store, forced);
            long last;
            try (LogStore log = open()) {
                last = log.restored(1).terms().lastIndex();
                assertTrue(last >= entries);
                assertEquals(List.of(entry(entries, 300)), log.read(1, entries, entries, 0));
                append(log, last + 1, last + 1, 300);
            }
            try (LogStore log = open()) {
                assertEquals(last + 1, log.restored(1).terms().lastIndex());
            }
        }
    }

    @Test
    void damageToTheLastFsyncedCommitIsRefusedAndNothingChanges() throws IOException {
        byte[] store;
        byte[] forced;
        try (LogStore log = open()) {
            append(log, 1, 3, 300);
            append(log, 4, 4, 10_000);
            store = bytes(MvLog.NAME);
            forced = bytes(FORCED);
        }
        int lastChunk = new String(store, StandardCharsets.ISO_8859_1).lastIndexOf("chunk:", store.length - BLOCK);
        for (int at : new int[] {lastChunk, lastChunk + BLOCK}) {
            byte[] damaged = store.clone();
            damaged[at] ^= 1;
            install(damaged, forced);
            assertThrows(LogDamagedException.class, this::open);
            assertArrayEquals(damaged, bytes(MvLog.NAME));
            assertArrayEquals(forced, bytes(FORCED));
        }
    }

    @Test
    void anOlderOrMissingStoreIsRefused() throws IOException {
        open().close();
        byte[] older = bytes(MvLog.NAME);
        try (LogStore log = open()) {
            append(log, 1, 3, 300);
        }
        install(older, bytes(FORCED));
        LogDamagedException refused = assertThrows(LogDamagedException.class, this::open);
        assertTrue(refused.what().contains("was fsynced"), refused::what);
        Files.delete(directory.resolve(MvLog.NAME));
        assertThrows(LogDamagedException.class, this::open);

        MvSnapshots.open(directory, OWNER).close();
        Files.write(directory.resolve(MvSnapshots.NAME), new byte[0]);
        assertThrows(LogDamagedException.class, () -> MvSnapshots.open(directory, OWNER));
    }

    @Test
    void aStoreWithoutARecordedVersionOpensAndGetsOne() throws IOException {
        try (LogStore log = open()) {
            append(log, 1, 3, 300);
        }
        Files.delete(directory.resolve(FORCED));
        try (LogStore log = open()) {
            assertEquals(3, log.restored(1).terms().lastIndex());
            assertTrue(ForcedVersion.read(directory.resolve(MvLog.NAME)) > 3);
        }
    }

    @Test
    @Tag("deep")
    void theFileStaysProportionalToTheLog() throws IOException {
        try (LogStore log = open()) {
            append(log, 1, 2_000, 1_000);
            long size = Files.size(directory.resolve(MvLog.NAME));
            assertTrue(size < 10 << 20, () -> "2 MB of entries take " + size + " bytes");
        }
    }
}
