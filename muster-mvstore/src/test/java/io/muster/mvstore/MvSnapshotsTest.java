package io.muster.mvstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.LogDamagedException;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import io.muster.testing.storage.SnapshotStoreContract;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("deep")
final class MvSnapshotsTest extends SnapshotStoreContract {
    private static final LogOwner OWNER = new LogOwner(new UUID(5, 6), "n1", 7);
    private static final int MIB = 1 << 20;

    @Override
    protected SnapshotStore open(Path directory, LogOwner owner) {
        return new MvStorage().snapshots(owner, directory).orElseThrow();
    }

    private static SnapshotMark mark(long index) {
        return new SnapshotMark(new EntryId(index, 1), Payload.EMPTY);
    }

    private static void write(SnapshotWriter writer, int mebibytes) {
        for (int i = 0; i < mebibytes; i++) {
            writer.write(new byte[MIB], 0, MIB);
        }
    }

    @Test
    void theFileDoesNotGrowWithEachSnapshot(@TempDir Path directory) throws IOException {
        try (SnapshotStore store = open(directory, OWNER)) {
            long most = 0;
            for (int index = 1; index <= 20; index++) {
                try (SnapshotWriter writer = store.write(1, mark(index))) {
                    write(writer, 16);
                    if (index % 5 != 0) {
                        writer.commit(); // else what is given up must make room as well
                    }
                }
                most = Math.max(most, Files.size(directory.resolve(MvSnapshots.NAME)));
            }
            long mebibytes = most / MIB;
            assertTrue(mebibytes < 5 * 16, () -> mebibytes + " MiB for 20 snapshots of 16");
        }
    }

    @Test
    void whatACrashHasLeftUnfinishedIsClearedAway(@TempDir Path directory) throws IOException {
        Path next = Files.createDirectory(directory.resolve("next"));
        try (SnapshotStore store = open(directory, OWNER);
                SnapshotWriter writer = store.write(1, mark(5))) {
            write(writer, 9);
            Files.copy(directory.resolve(MvSnapshots.NAME), next.resolve(MvSnapshots.NAME));
        }
        assertEquals(new TreeSet<>(Set.of("chunks-1", "heads", "owner")), names(next));
        open(next, OWNER).close();
        assertEquals(new TreeSet<>(Set.of("heads", "owner")), names(next));
    }

    private static Set<String> names(Path directory) {
        try (MVStore store = MVStore.open(directory.resolve(MvSnapshots.NAME).toString())) {
            return new TreeSet<>(store.getMapNames());
        }
    }

    @Test
    void aDamagedHeadIsFoundWhenItOpens(@TempDir Path directory) {
        try (SnapshotStore store = open(directory, OWNER);
                SnapshotWriter writer = store.write(1, mark(5))) {
            writer.commit();
        }
        try (MVStore store = MVStore.open(directory.resolve(MvSnapshots.NAME).toString())) {
            MVMap<String, byte[]> heads = store.openMap("heads", MvSnapshots.HEADS);
            for (String name : List.copyOf(heads.keySet())) {
                heads.put(name, new byte[60]);
            }
        }
        LogDamagedException damaged = assertThrows(LogDamagedException.class, () -> open(directory, OWNER));
        assertTrue(String.valueOf(damaged.getMessage()).contains("the head of chunks-1"), damaged::toString);
    }

    @Test
    void twoNodesDoNotShareTheirSnapshots(@TempDir Path directory) {
        try (SnapshotStore store = open(directory, OWNER)) {
            assertEquals(Set.of(), store.groups());
            assertThrows(LogFailedException.class, () -> open(directory, OWNER), "it is in use");
        }
        LogOwner other = new LogOwner(OWNER.clusterId(), "n2", 8);
        assertThrows(LogFailedException.class, () -> open(directory, other));
    }
}
