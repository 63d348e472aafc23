package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterStatus;
import io.muster.DataDirectory;
import io.muster.DataDirectory.Finding;
import io.muster.DataDirectory.Meaning;
import io.muster.DataDirectory.Repair;
import io.muster.DeploymentRejectedException;
import io.muster.NotReadyException;
import io.muster.StorageException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.Directories;
import io.muster.node.fixture.PassingLog;
import io.muster.node.fixture.SegmentsApart;
import io.muster.node.fixture.WithCluster;
import io.muster.raft.Write;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the verification and repair of a stopped node's data directory. */
@Tag("deep")
class OfflineDataDirectoryTest extends WithCluster {
    private static final int FIRST_BATCHES = 4096;

    private static Path file(Path data, String start) {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(file -> data.relativize(file).toString().startsWith(start))
                    .filter(Files::isRegularFile)
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void flip(Path file, long at) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, at);
            one.put(0, (byte) (one.get(0) ^ 4)).flip();
            channel.write(one, at);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Long> sums(Path data) {
        Map<String, Long> sums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                CRC32C sum = new CRC32C();
                sum.update(Files.readAllBytes(file));
                sums.put(data.relativize(file).toString(), sum.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sums;
    }

    /** Verifies a data directory, and asserts that the verification changes no file. */
    private static List<Finding> verify(Path data) {
        Map<String, Long> before = sums(data);
        List<Finding> findings = DataDirectory.at(data).verify();
        assertEquals(before, sums(data));
        return findings;
    }

    private static void assertFound(Path data, Meaning meaning, String file, long offset) {
        List<Finding> findings = verify(data);
        assertTrue(
                findings.stream()
                        .anyMatch(found ->
                                found.meaning() == meaning && found.file().equals(file) && found.offset() == offset),
                () -> meaning + " " + file + " at " + offset + " is not among " + findings);
    }

    /** Starts three nodes, stops the first, and returns its data directory. */
    private Path stoppedNode(boolean repairsItself) {
        cluster = Cluster.of(directory, 3).with("muster.autopilot.repair", Boolean.toString(repairsItself));
        cluster.startFirst(3);
        for (int i = 0; i < 50; i++) {
            cluster.leader().write("line " + i);
        }
        cluster.awaitContact();
        cluster.converge();
        cluster.stop(0);
        return cluster.data(0);
    }

    private void assertComesBack() {
        Cluster.Member back = cluster.start(0);
        cluster.awaitVoters(3);
        assertEquals(51, back.write("more"));
        assertEquals(51, back.read().size());
        cluster.converge();
    }

    @Test
    void repairMovesADamagedLogAsideAndTheNodeRejoinsTheCluster() {
        Path data = stoppedNode(false);
        assertEquals(List.of(), verify(data));
        assertFalse(DataDirectory.at(data).repair().rejoins());

        Path segment = file(data, "log");
        flip(segment, FIRST_BATCHES + 100);
        String message = String.valueOf(
                assertThrows(StorageException.class, () -> cluster.start(0)).getMessage());
        assertTrue(message.contains("repair()"), message);
        assertFound(data, Meaning.LOST, "log/" + segment.getFileName(), FIRST_BATCHES);

        Map<String, Long> damaged = sums(data.resolve("log"));
        Repair repair = DataDirectory.at(data).repair();
        assertTrue(repair.rejoins(), repair::toString);
        assertEquals(damaged, sums(repair.aside().orElseThrow().resolve("log")), "nothing is deleted");
        assertTrue(Files.exists(repair.aside().orElseThrow().resolve("node.id")), "nor is the identity");
        assertEquals(List.of(), verify(data));
        assertTrue(DataDirectory.at(data).repair().rejoins(), "a second repair does nothing and says the same");
        assertThrows(
                DeploymentRejectedException.class,
                () -> DataDirectory.at(data).unsafeNewCluster("n1 goes on alone"),
                "of nothing");
        assertComesBack();
    }

    @Test
    void nodeRepairsADamagedLogOnceButRefusesToStartIfItIsDamagedAgain() {
        Path data = stoppedNode(true);
        flip(file(data, "log"), FIRST_BATCHES + 100);
        Map<String, Long> damaged = sums(data.resolve("log"));
        assertComesBack();
        assertEquals(damaged, sums(data.resolve("damaged-1").resolve("log")), "nothing is deleted");
        assertEquals(ClusterStatus.Phase.RUNNING, cluster.get(0).status().phase());

        // A second damage suggests a faulty disk, so it is not repaired automatically.
        cluster.stop(0);
        flip(file(data, "log"), FIRST_BATCHES + 100);
        assertThrows(StorageException.class, () -> cluster.start(0));
        assertFalse(Files.exists(data.resolve("damaged-2")));
    }

    private static boolean sealed(Path segment, int limit) {
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.READ)) {
            ByteBuffer magic = ByteBuffer.allocate(4);
            return channel.read(magic, limit) == 4 && !magic.flip().equals(ByteBuffer.allocate(4));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The first start trusts the damaged segment's footer. The replay then finds the damage and halts the node, and the
     * next start checks that segment.
     */
    @Test
    void damageFoundDuringReplayIsRepairedAtTheNextStart() {
        cluster = Cluster.of(directory, 3)
                .with("muster.log.segment-size", "256KiB")
                .with("muster.limits.command-size", "32KiB");
        AtomicLong settled = new AtomicLong();
        cluster.log = log -> new PassingLog(log) {
            @Override
            public void write(List<Write> unit) {
                super.write(unit);
                for (Write write : unit) {
                    if (write instanceof Write.SaveHardState save) {
                        settled.set(save.state().commit());
                    }
                }
            }
        };
        cluster.start(0);
        cluster.log = log -> log;
        cluster.start(1);
        cluster.start(2);
        String long20k = "x".repeat(20_000);
        for (int i = 0; i < 30; i++) {
            cluster.leader().write(long20k);
        }
        Await.until("the first segments are known to be committed", () -> settled.get() > 30);
        for (int i = 0; i < 20; i++) {
            cluster.leader().write(long20k);
        }
        cluster.converge();
        Path data = cluster.data(0);
        Path segment = file(data, "log");
        Await.until("the first segment has its footer", () -> sealed(segment, 252 << 10));
        cluster.stop(0);
        flip(segment, 100_000);

        Cluster.Member back = cluster.start(0);
        Await.until("it halts", () -> back.status().phase() == ClusterStatus.Phase.HALTED);
        String reason = back.reason();
        assertTrue(reason.contains("log/" + segment.getFileName() + " at offset "), reason);
        assertFalse(Files.exists(data.resolve("damaged-1")));
        cluster.stop(0);
        assertComesBack();
        assertTrue(Files.exists(data.resolve("damaged-1")));
    }

    @Test
    void automaticRepairWaitsUntilAMajorityOfMembersIsRunning() {
        Path data = stoppedNode(true);
        flip(file(data, "log"), FIRST_BATCHES + 100);
        Map<String, Long> before = sums(data);
        cluster.stop(2);
        Cluster.Member back = cluster.start(0);
        Await.until("it has heard of the one that runs", () -> back.reason().contains("list it as a member: [n2]"));
        String reason = back.reason();
        assertTrue(reason.contains("MUSTER-0203") && reason.contains(" at offset "), reason);
        assertEquals(before, sums(data));
        assertThrows(NotReadyException.class, () -> back.write("more"));

        cluster.start(2);
        Await.until("it is ready", () -> back.status().ready());
        assertEquals(50, back.read().size());
    }

    @Test
    void twoDamagedNodesAndAnEmptyOneFormNoCluster() {
        Path data = stoppedNode(true);
        cluster.stop(1);
        cluster.stop(2);
        flip(file(data, "log"), FIRST_BATCHES + 100);
        flip(file(cluster.data(1), "log"), FIRST_BATCHES + 100);
        Directories.wipe(cluster.data(2));
        cluster.start(0);
        cluster.start(1);

        Cluster.Member empty = cluster.start(2);

        Await.until("it names both", () -> empty.reason().matches(".*n1=.*is damaged.*n2=.*is damaged.*"));
        assertThrows(NotReadyException.class, () -> empty.write("more"));
    }

    @Test
    void nodeRepairsItsDamagedLogAtStartupEvenIfALearnerIsDown() {
        cluster = Cluster.of(directory, 4).initialVoters(3);
        for (int i = 0; i < 4; i++) {
            cluster.with("muster.role", i < 3 ? "voter" : "learner").start(i);
        }
        for (int i = 0; i < 50; i++) {
            cluster.leader().write("line " + i);
        }
        Await.until(
                "the learner is there",
                () -> cluster.running().stream()
                        .allMatch(each ->
                                each.status().ready() && each.status().members().size() == 4));
        cluster.stop(3);
        cluster.stop(0);
        flip(file(cluster.data(0), "log"), FIRST_BATCHES + 100);
        Cluster.Member back = cluster.with("muster.role", "voter").start(0);
        Await.until("it is ready", () -> back.status().ready());
        assertEquals(50, back.read().size());
    }

    @Test
    void nodeWithACorruptIdentityFileRejoinsAfterARepair() {
        Path data = stoppedNode(true);
        flip(data.resolve("node.id"), 50);
        assertFound(data, Meaning.HARMLESS, "node.id", 0);
        flip(data.resolve("node.id"), 4096 + 50);
        assertFound(data, Meaning.LOST, "node.id", 0);
        assertTrue(DataDirectory.at(data).repair().rejoins());
        assertComesBack();
    }

    @Test
    void damagedSnapshotMeansDataLossOnlyIfTheLogIsCompacted() throws IOException {
        cluster = Cluster.of(directory, 1)
                .with("muster.snapshot.entries", "40")
                .with("muster.compaction.retain-entries", "5");
        Cluster.Member only = cluster.start(0);
        for (int i = 0; i < 100; i++) {
            only.write("line " + i);
        }
        Await.until("there is a snapshot", () -> only.status().snapshotIndex() > 60);
        cluster.stop(0);
        Path data = cluster.data(0);
        assertEquals(List.of(), verify(data));

        Path snapshot = file(data, "snap");
        String name = "snap/" + snapshot.getFileName();
        Path spare = snapshot.resolveSibling(name.substring(5).replaceFirst("-0{14}", "-0000000000000f"));
        Files.copy(snapshot, spare);
        assertFound(data, Meaning.SPARE, "snap/" + spare.getFileName(), 0);
        Repair repair = DataDirectory.at(data).repair();
        assertFalse(repair.rejoins(), repair::toString);
        assertTrue(Files.exists(repair.aside().orElseThrow().resolve("snap").resolve(spare.getFileName())));
        assertEquals(List.of(), verify(data));

        flip(snapshot, Files.size(snapshot) / 2);
        List<Finding> findings = verify(data);
        assertEquals(
                List.of(Meaning.LOST), findings.stream().map(Finding::meaning).toList());
        assertEquals(name, findings.getFirst().file());
        Map<String, Long> before = sums(data);
        StorageException refusal = assertThrows(
                StorageException.class, () -> DataDirectory.at(data).repair());
        assertTrue(String.valueOf(refusal.getMessage()).contains("never met a peer"), refusal::getMessage);
        assertEquals(before, sums(data));

        Files.delete(snapshot);
        assertFound(data, Meaning.LOST, "snap", 0);
    }

    private static String refusedRepair(DataDirectory data) {
        return String.valueOf(assertThrows(StorageException.class, data::repair).getMessage());
    }

    private static void corruptLogAndMetadata(Path data) {
        flip(file(data, "log"), FIRST_BATCHES + 100);
        flip(data.resolve("node.diary"), 30);
        flip(data.resolve("node.diary"), 8192 + 30);
    }

    /** The peers confirm the membership that the damaged metadata no longer shows. */
    @Test
    void damagedLogAndMetadataAreRepairedAutomatically() {
        Path data = stoppedNode(true);
        corruptLogAndMetadata(data);
        assertComesBack();
        assertTrue(Files.exists(data.resolve("damaged-1").resolve("log")));
    }

    /** This also holds after a failed start has recreated the metadata file. */
    @Test
    void offlineRepairAdvisesWipingTheNodeIfBothLogAndMetadataAreDamaged() {
        Path data = stoppedNode(false);
        corruptLogAndMetadata(data);
        String before = refusedRepair(DataDirectory.at(data));
        assertThrows(StorageException.class, () -> cluster.start(0));
        String after = refusedRepair(DataDirectory.at(data));
        for (String message : List.of(before, after)) {
            assertTrue(message.contains("empty " + data + " and start the node"), message);
        }
        Directories.wipe(data);
        assertComesBack();
    }

    /** Only the metadata recorded whether any peer has the data. */
    @Test
    void offlineRepairOfDamagedLogAndMetadataIsRefusedInAOneNodeCluster() {
        cluster = Cluster.started(directory, 1);
        cluster.leader().write("one");
        cluster.stop(0);
        Path data = cluster.data(0);
        corruptLogAndMetadata(data);
        Map<String, Long> before = sums(data);
        String message = refusedRepair(DataDirectory.at(data));
        assertTrue(message.contains("node.diary is damaged") && message.contains("restore a backup"), message);
        assertEquals(before, sums(data));
    }

    @Test
    void customLogCanBeVerifiedOfflineIfTheCallerSuppliesItsStorageImplementation() {
        cluster = Cluster.of(directory, 1);
        cluster.storage = new SegmentsApart();
        cluster.start(0).write("one");
        cluster.stop(0);
        Path data = cluster.data(0);
        String message = String.valueOf(assertThrows(
                        DeploymentRejectedException.class,
                        () -> DataDirectory.at(data).repair())
                .getMessage());
        assertTrue(message.contains("DataDirectory.at(directory, storage)"), message);

        DataDirectory named = DataDirectory.at(data, cluster.storage);
        assertEquals(List.of(), named.verify());
        List<String> kinds = new ArrayList<>();
        named.dump(entry -> kinds.add(entry.kind()));
        assertTrue(kinds.contains("CONFIG") && kinds.contains("COMMAND"), kinds::toString);
        assertEquals(1, named.unsafeNewCluster("n1 goes on alone").groups().size());
        assertEquals(2, cluster.start(0).write("two"));
        cluster.stop(0);

        flip(file(data, SegmentsApart.DIRECTORY + "/log"), FIRST_BATCHES + 100);
        assertTrue(named.verify().stream().anyMatch(found -> found.meaning() == Meaning.LOST));
        assertTrue(refusedRepair(named).contains("SegmentsApart"));
    }

    @Test
    void verifyAndRepairRefuseADataDirectoryThatIsInUseOrMissing() {
        cluster = Cluster.started(directory, 1);
        cluster.leader().write("one");
        DataDirectory used = DataDirectory.at(cluster.data(0));
        assertThrows(DeploymentRejectedException.class, used::verify);
        assertThrows(DeploymentRejectedException.class, used::repair);
        assertThrows(DeploymentRejectedException.class, () -> used.dump(entry -> {}));
        assertEquals(2, cluster.leader().write("two"), "the node goes on");
        assertThrows(
                DeploymentRejectedException.class,
                () -> DataDirectory.at(directory.resolve("typo")).verify());
        DataDirectory above = DataDirectory.at(directory);
        assertThrows(DeploymentRejectedException.class, above::verify, "a wrong directory is not a healthy one");
        assertThrows(DeploymentRejectedException.class, above::repair);
        assertFalse(Files.exists(directory.resolve("node.lock")));

        cluster.stop(0);
        List<DataDirectory.Entry> commands = new ArrayList<>();
        used.dump(entry -> {
            if (entry.kind().equals("COMMAND") && entry.group() != GroupIds.CATALOG) {
                commands.add(entry);
            }
        });
        assertEquals(2, commands.size());
        assertEquals(1, commands.getFirst().group());
    }

    @Test
    void verifyIgnoresUnrelatedFiles() throws IOException {
        cluster = Cluster.started(directory, 1);
        cluster.leader().write("one");
        cluster.stop(0);
        Files.writeString(cluster.data(0).resolve("log").resolve("notes.txt"), "by hand");
        assertEquals(List.of(), verify(cluster.data(0)));
    }

    /**
     * Startup checks only the header and the trailer of a snapshot, so the damage is found when the state is loaded.
     */
    @Test
    void snapshotDamagedInTheMiddleIsRepairedAtTheNextStart() throws IOException {
        cluster = Cluster.of(directory, 3)
                .with("muster.snapshot.entries", "40")
                .with("muster.compaction.retain-entries", "5");
        cluster.startFirst(3);
        for (int i = 0; i < 100; i++) {
            cluster.leader().write("line " + i);
        }
        cluster.awaitContact();
        cluster.converge();
        Await.until("there is a snapshot", () -> cluster.get(0).status().snapshotIndex() > 60);
        cluster.stop(0);
        Path snapshot = file(cluster.data(0), "snap");
        flip(snapshot, Files.size(snapshot) / 2);
        Cluster.Member broken = cluster.start(0);
        Await.until("it has read its snapshot", () -> broken.status().failure() != null);
        assertTrue(String.valueOf(broken.status().failure()).startsWith("MUSTER-0203"), broken.status()::toString);
        cluster.stop(0);
        Cluster.Member back = cluster.start(0);
        Await.until("it has its data from the others", () -> back.status().ready());
        assertEquals(100, back.read().size());
        assertTrue(Files.exists(cluster.data(0).resolve("damaged-1")));
    }
}
