package io.muster.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.DataDirectory.Finding;
import io.muster.DataDirectory.Meaning;
import io.muster.StorageException;
import io.muster.log.FileDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.snapshot.SnapshotStore;
import io.muster.spi.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes whose snapshots are kept in a custom store. */
@Tag("deep")
class SnapshotChoiceTest extends WithCluster {
    private static final String APART = "states";

    /** A custom storage that keeps snapshots in a separate directory. */
    private static final class SnapshotsApart implements Storage {
        @Override
        public Optional<SnapshotStore> snapshots(LogOwner owner, Path directory) {
            FileDevice device = new FileDevice(directory.resolve(APART));
            return Optional.of(SnapshotStore.open(device, owner.clusterId(), SnapshotStore.CHUNK_BYTES_MAX));
        }
    }

    /** Runs a node until its log is compacted, stops it, and returns the written lines. */
    private List<String> run() {
        return run(new SnapshotsApart());
    }

    private List<String> run(Storage storage) {
        cluster = Cluster.of(directory, 1)
                .with("muster.snapshot.entries", "10")
                .with("muster.compaction.retain-entries", "2");
        cluster.storage = storage;
        List<String> lines = new ArrayList<>();
        Cluster.Member node = cluster.start(0);
        for (int i = 0; i < 40; i++) {
            lines.add("line " + i);
            node.write("line " + i);
        }
        Await.until("there is a snapshot", () -> node.status().snapshotIndex() > 0);
        cluster.stop(0);
        return lines;
    }

    @Test
    void nodeWritesSnapshotsToACustomStoreAndRestartsFromThem() {
        List<String> lines = run();
        Path data = cluster.data(0);
        assertTrue(Files.exists(data.resolve(APART + "/snap")) && Files.exists(data.resolve("log")));
        assertTrue(Files.exists(data.resolve("snap/elsewhere")));
        assertEquals(lines, cluster.start(0).read());
        cluster.stop(0);

        DataDirectory named = DataDirectory.at(data, cluster.storage);
        assertEquals(List.of(), named.verify());
        assertEquals(1, named.unsafeNewCluster("n1 goes on alone").groups().size());
        assertEquals(lines, cluster.start(0).read());
    }

    /** Otherwise the compacted log would count as damaged and be moved aside. */
    @Test
    void missingCustomSnapshotStoreFailsTheStartWithoutDataLoss() {
        List<String> lines = run();
        Storage own = cluster.storage;
        cluster.storage = Storage.STANDARD;
        for (int tries = 0; tries < 2; tries++) {
            String refusal = String.valueOf(
                    assertThrows(StorageException.class, () -> cluster.start(0)).getMessage());
            assertTrue(refusal.contains("is not configured now"), refusal);
        }
        assertThrows(
                StorageException.class, () -> DataDirectory.at(cluster.data(0)).repair());
        cluster.storage = own;
        assertEquals(lines, cluster.start(0).read());
    }

    @Test
    void failedStartWithTheWrongSnapshotStoreLeavesTheDataUsable() {
        List<String> lines = run(Storage.STANDARD);
        cluster.storage = new SnapshotsApart();
        assertThrows(StorageException.class, () -> cluster.start(0));
        cluster.storage = Storage.STANDARD;
        assertEquals(lines, cluster.start(0).read());
    }

    @Test
    void damageInACustomSnapshotStoreIsReportedButNotRepaired() throws IOException {
        run();
        Path data = cluster.data(0);
        Finding unnamed = DataDirectory.at(data).verify().getFirst();
        assertEquals(Meaning.BLOCKED, unnamed.meaning());
        assertTrue(unnamed.what().contains("is not configured now"), unnamed::what);

        try (Stream<Path> all = Files.list(data.resolve(APART + "/snap"))) {
            for (Path file : all.toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length - 30] ^= 1;
                Files.write(file, bytes);
            }
        }
        DataDirectory named = DataDirectory.at(data, cluster.storage);
        assertTrue(named.verify().getFirst().what().contains("is damaged"));
        String refusal = String.valueOf(
                assertThrows(StorageException.class, named::repair).getMessage());
        assertTrue(refusal.contains("SnapshotsApart"), refusal);
    }

    @Test
    void startFailsWithTheStoresMessageIfACustomSnapshotStoreBelongsToAnotherNode() {
        cluster = Cluster.of(directory, 1);
        cluster.storage = new Storage() {
            @Override
            public Optional<SnapshotStore> snapshots(LogOwner owner, Path where) {
                throw new LogFailedException("our.states", 0, "they belong to n2", null);
            }
        };
        String refusal = String.valueOf(
                assertThrows(StorageException.class, () -> cluster.start(0)).getMessage());
        assertTrue(refusal.contains("they belong to n2"), refusal);
        cluster.storage = Storage.STANDARD;
        assertEquals(1, cluster.start(0).write("everything was let go of"));
    }
}
