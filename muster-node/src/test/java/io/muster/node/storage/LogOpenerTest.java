package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.DataDirectory;
import io.muster.DeploymentRejectedException;
import io.muster.MusterNode;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.log.LogFailedException;
import io.muster.log.LogOwner;
import io.muster.log.LogStore;
import io.muster.log.MemoryLog;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.LogLines;
import io.muster.node.peer.NodeMetadata;
import io.muster.node.threads.NodeEnvironment;
import io.muster.raft.EntryId;
import io.muster.raft.HardState;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.raft.Write;
import io.muster.snapshot.SnapshotWriter;
import io.muster.spi.Storage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node accepts a custom log and device only if they match its data directory. */
@Tag("slow")
class LogOpenerTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // JUnit sets it
    private Path directory;

    /** A storage that supplies an existing log. */
    private record CustomLog(LogStore log, List<LogOwner> asked) implements Storage {
        CustomLog(LogStore log) {
            this(log, new ArrayList<>());
        }

        @Override
        public Optional<LogStore> log(LogOwner owner, Path where) {
            assertTrue(Files.isDirectory(where));
            asked.add(owner);
            return Optional.of(log);
        }
    }

    private record FilesAt(Path path) implements Storage {
        @Override
        public LogDevice files(LogDevice standard) {
            return new FileDevice(path);
        }
    }

    private NodeStorage open(Storage storage) {
        NodeStorage.Origin initialVoters = NodeStorage.Origin.bootstrapping(InitialVoters.of(List.of("n1")), "muster");
        return NodeStorage.open(
                Cluster.of(directory, 1).config(0), initialVoters, List.of(1), Set.of(), NodeEnvironment.REAL, storage);
    }

    private String refused(Storage storage) {
        DeploymentRejectedException refused = assertThrows(
                DeploymentRejectedException.class, () -> open(storage).close());
        return String.valueOf(refused.getMessage());
    }

    @Test
    void nodeWithACustomLogStoreCreatesNoBuiltInLogFiles() {
        CustomLog custom = new CustomLog(new MemoryLog());
        NodeStorage storage = open(custom);
        assertEquals(1, custom.log.restored(1).terms().lastIndex(), "the first configuration");
        assertEquals("n1", custom.asked.get(0).nodeId());
        assertFalse(Files.exists(directory.resolve("n1/log")));
        storage.close();
        assertThrows(RuntimeException.class, custom.log::force, "it was closed with the node");
    }

    @Test
    void openingTheLogReportsItsSizeAndReadRate() {
        try (LogLines lines = new LogLines()) {
            open(Storage.STANDARD).close();
            assertEquals(List.of(), lines.with("opened the log"), "there was none");
            open(Storage.STANDARD).close();
            String line = lines.with("opened the log").getFirst();
            assertTrue(line.matches("opened the log: 0\\.\\d MiB in \\d+ ms, \\d+ MiB/s"), line);
        }
    }

    @Test
    void startFailsIfACustomLogHoldsDataButTheNodeIdentityFileIsMissing() {
        MemoryLog voted = new MemoryLog();
        voted.write(List.of(new Write.SaveHardState(1, 1, new HardState(3, 7, 0))));
        String message = refused(new CustomLog(voted));
        assertTrue(message.contains("MUSTER-1508 muster.data.dir: ") && message.contains("has no identity"), message);
        assertFalse(Files.exists(directory.resolve("n1/node.id")), "the next start must not take it for a known node");
    }

    @Test
    void startWithAnEmptyCustomLogFailsIfTheDataDirectoryHoldsABuiltInLog() {
        open(Storage.STANDARD).close();
        String message = refused(new CustomLog(new MemoryLog()));
        assertTrue(message.contains("MUSTER-1508") && message.contains("holds the segments of a log"), message);
        open(Storage.STANDARD).close();
    }

    /** Otherwise the node would start empty although its custom log still has the data. */
    @Test
    void nodeThatUsedACustomLogDoesNotStartWithoutIt() {
        open(new CustomLog(new MemoryLog())).close();
        String message = refused(Storage.STANDARD);
        assertTrue(message.contains("MUSTER-1508") && message.contains("from a custom storage"), message);
    }

    @Test
    void oneNodeClusterRefusesToRestartIfItsCustomLogStoreLostAllEntries() {
        open(new CustomLog(new MemoryLog())).close();
        String message = refused(new CustomLog(new MemoryLog()));
        assertTrue(message.contains("MUSTER-1508") && message.contains("provides a log that is empty"), message);
    }

    /** No peer has the entries after the snapshot, even though the node has met peers before. */
    @Test
    void singleVoterRefusesToStartFromASnapshotWithoutItsLog() throws IOException {
        NodeStorage before = open(new CustomLog(new MemoryLog()));
        before.metadata().write(before.metadata().metadata().withPeer(7, new NodeMetadata.PeerIdentity(1, 2, 3)));
        Payload members = before.restored(1).configs().get(0).payload();
        try (SnapshotWriter snapshot = before.snapshots().write(1, new SnapshotMark(new EntryId(9, 4), members))) {
            snapshot.write(5);
            snapshot.commit();
        }
        before.close();
        String message = refused(new CustomLog(new MemoryLog()));
        assertTrue(message.contains("MUSTER-1508") && message.contains("restore the log"), message);
    }

    /** The snapshot lists this node id as the only voter, but refers to an earlier data directory. */
    @Test
    void secondDataLossBarsANodeFromVotingEvenIfAnOldSnapshotListsNoOtherVoter() throws IOException {
        NodeStorage before = open(new CustomLog(new MemoryLog()));
        Payload members = before.restored(1).configs().get(0).payload();
        before.metadata().write(before.metadata().metadata().renewed(8));
        try (SnapshotWriter snapshot = before.snapshots().write(1, new SnapshotMark(new EntryId(9, 4), members))) {
            snapshot.write(5);
            snapshot.commit();
        }
        before.close();
        NodeStorage again = open(new CustomLog(new MemoryLog()));
        assertTrue(again.metadata().metadata().quarantined(), "it waits for the others");
        again.close();
    }

    @Test
    void startupFailureQuotesTheErrorOfACustomLogThatBelongsToAnotherNode() {
        String message = refused(new Storage() {
            @Override
            public Optional<LogStore> log(LogOwner owner, Path where) {
                throw new LogFailedException("our.log", 0, "belongs to n2", null);
            }
        });
        assertTrue(message.contains("MUSTER-1508 muster.data.dir: our.log at offset 0: belongs to n2"), message);
    }

    @Test
    void customDeviceCanStoreTheLogOutsideTheDataDirectory() {
        Path elsewhere = directory.resolve("elsewhere");
        open(new FilesAt(elsewhere)).close();
        assertTrue(Files.exists(elsewhere.resolve("node.id")) && Files.exists(elsewhere.resolve("log")));
        assertFalse(Files.exists(directory.resolve("n1/node.id")));
    }

    @Test
    void verifyingADataDirectoryDoesNotDeleteTemporaryFilesOfACustomStorage() {
        FilesAt storage = new FilesAt(directory.resolve("elsewhere"));
        open(storage).close();
        LogDevice files = new FileDevice(storage.path());
        files.create("snap/00000001-0000000000000001-0000000000000001.tmp", 1).close();
        DataDirectory.at(directory.resolve("n1"), storage).verify();
        assertTrue(files.exists("snap/00000001-0000000000000001-0000000000000001.tmp"));
    }

    @Test
    void customStorageRequiresADataDirectory() {
        MusterNode.Builder builder = MusterNode.builder()
                .nodeId("n1")
                .property("muster.preset", "testing")
                .port(0)
                .memory()
                .storage(new CustomLog(new MemoryLog()));
        DeploymentRejectedException refused = assertThrows(DeploymentRejectedException.class, builder::start);
        assertTrue(String.valueOf(refused.getMessage()).contains("MUSTER-1512 muster.data.dir: "), refused::toString);
    }
}
