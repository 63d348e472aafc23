package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import io.muster.testing.storage.LogStoreContract;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MvLogTest extends LogStoreContract {
    private static final LogOwner OWNER = new LogOwner(new UUID(5, 6), "n1", 7);

    @Override
    protected LogStore open(Path directory, LogOwner owner) {
        return new MvStorage().log(owner, directory).orElseThrow();
    }

    private static Write entry(long index) {
        byte[] bytes = {(byte) index, 2, 3, 4};
        return new Write.Append(1, index, List.of(new Entry(index, 1, EntryKind.COMMAND, Payload.wrap(bytes))));
    }

    /** Changes the file behind the back of the log. */
    private static void tamper(Path directory, Consumer<MVMap<Long, byte[]>> change) {
        try (MVStore store = MVStore.open(directory.resolve(MvLog.NAME).toString())) {
            change.accept(store.openMap("entries-1", MvFile.BY_NUMBER));
        }
    }

    @Test
    void damagedAndMissingEntriesAreFoundWhenItOpens(@TempDir Path directory) {
        try (LogStore log = open(directory, OWNER)) {
            for (int i = 1; i <= 5; i++) {
                log.write(List.of(entry(i)));
            }
        }
        byte[][] third = new byte[1][];
        tamper(directory, entries -> {
            byte[] flipped = Objects.requireNonNull(entries.get(3L)).clone();
            flipped[flipped.length - 1] ^= 1;
            third[0] = entries.put(3L, flipped);
        });
        LogDamagedException flipped = assertThrows(LogDamagedException.class, () -> open(directory, OWNER));
        assertTrue(String.valueOf(flipped.getMessage()).contains("group 1: entry 3 is damaged"), flipped::toString);
        tamper(directory, entries -> entries.remove(3L));
        LogDamagedException missing = assertThrows(LogDamagedException.class, () -> open(directory, OWNER));
        assertTrue(String.valueOf(missing.getMessage()).contains("missing after EntryId[index=2"), missing::toString);
        tamper(directory, entries -> entries.put(3L, third[0]));
        try (LogStore log = open(directory, OWNER)) {
            assertEquals(5, log.restored(1).terms().lastIndex());
        }
    }

    @Test
    void whatASnapshotCoversLeavesTheFile(@TempDir Path directory) {
        try (LogStore log = open(directory, OWNER)) {
            for (int i = 1; i <= 2_500; i++) {
                log.write(List.of(entry(i)));
            }
            log.write(List.of(new Write.CompactPrefix(1, 1, new EntryId(2_400, 1))));
            assertEquals(100 * 36, log.span(1));
            log.prepare();
            assertEquals(100 * 36, log.span(1));
        }
        tamper(directory, entries -> {
            assertEquals(2_401, entries.firstKey());
            assertEquals(100, entries.size());
        });
    }

    @Test
    void aLogInUseIsNotOpenedTwice(@TempDir Path directory) {
        try (LogStore log = open(directory, OWNER)) {
            log.write(List.of(entry(1)));
            assertThrows(LogFailedException.class, () -> open(directory, OWNER));
        }
    }
}
