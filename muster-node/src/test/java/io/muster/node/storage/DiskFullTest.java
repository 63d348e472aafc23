package io.muster.node.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.ClusterEvent;
import io.muster.ClusterStatus.Phase;
import io.muster.CommandTimeoutException;
import io.muster.Outcome;
import io.muster.StorageException;
import io.muster.WriteOptions;
import io.muster.log.FileDevice;
import io.muster.log.LogDevice;
import io.muster.log.NoSpaceException;
import io.muster.node.fixture.Await;
import io.muster.node.fixture.Cluster;
import io.muster.node.fixture.WithCluster;
import io.muster.testing.scale.ScaledTimeout;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When no further segment fits on a disk, no data is lost, callers learn why, and another node leads. */
@ScaledTimeout(seconds = 120)
@Tag("deep")
class DiskFullTest extends WithCluster {
    private static final String PADDING = "x".repeat(8 << 10);
    private static final long GIB = 1L << 30;

    private final Map<Path, Disk> disks = new ConcurrentHashMap<>();

    /** A real device that can simulate a full disk for new files. */
    private static final class Disk implements LogDevice {
        private final LogDevice files;
        private final Path path;
        volatile boolean full;
        volatile long percentFree = 50;

        Disk(Path path) {
            this.path = path;
            this.files = new FileDevice(path);
        }

        @Override
        public List<String> list(String name) {
            return files.list(name);
        }

        @Override
        public File create(String name, long size) {
            if (full) {
                throw new NoSpaceException(path.resolve(name) + ": no room", new IOException("no space left"));
            }
            return files.create(name, size);
        }

        @Override
        public File open(String name) {
            return files.open(name);
        }

        @Override
        public void rename(String from, String to) {
            files.rename(from, to);
        }

        @Override
        public void delete(String name) {
            files.delete(name);
        }

        @Override
        public void forceDirectory(String name) {
            files.forceDirectory(name);
        }

        @Override
        public boolean exists(String name) {
            return files.exists(name);
        }

        @Override
        public long room(String name) {
            return percentFree * GIB;
        }

        @Override
        public long capacity(String name) {
            return 100 * GIB;
        }
    }

    private void start() {
        cluster = Cluster.of(directory, 3)
                .with("muster.log.segment-size", "256KiB")
                .with("muster.limits.command-size", "16KiB");
        cluster.disk = path -> disks.computeIfAbsent(path, Disk::new);
        cluster.startFirst(3);
    }

    private Disk diskOf(int node) {
        return java.util.Objects.requireNonNull(disks.get(directory.resolve("n" + (node + 1))));
    }

    /**
     * Writes until a write is refused because the disk is full. Writes in flight during a leader change may have an
     * unknown outcome.
     */
    private static CompletableFuture<StorageException> writeUntilRefused(
            Cluster.Member node, String name, List<String> written, List<String> unknown) {
        CompletableFuture<StorageException> refusal = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                for (int i = 0; i < 1000; i++) {
                    String line = name + i + PADDING;
                    try {
                        node.write(line, WriteOptions.of(Duration.ofSeconds(3)));
                        written.add(line);
                    } catch (CommandTimeoutException e) {
                        unknown.add(line);
                    }
                }
                refusal.completeExceptionally(new AssertionError("there is room without end"));
            } catch (StorageException e) {
                refusal.complete(e);
            } catch (RuntimeException | AssertionError e) {
                refusal.completeExceptionally(e);
            }
        });
        return refusal;
    }

    /** Writes through a node until a condition holds. Every write must succeed. */
    private static void writeUntil(Cluster.Member node, List<String> acknowledged, BooleanSupplier so) {
        int end = acknowledged.size() + 1000;
        while (!so.getAsBoolean() && acknowledged.size() < end) {
            String line = acknowledged.size() + PADDING;
            node.write(line);
            acknowledged.add(line);
        }
        assertTrue(so.getAsBoolean(), "in vain " + acknowledged.size() + " writes");
    }

    @Test
    void leaderWithAFullDiskTransfersLeadershipAndRecovers() {
        start();
        Cluster.Member leader = cluster.leader();
        int at = cluster.indexOf(leader);
        List<ClusterEvent> events = new CopyOnWriteArrayList<>();
        leader.node().listen(events::add);
        List<String> acknowledged = new ArrayList<>();
        diskOf(at).full = true;
        writeUntil(leader, acknowledged, () -> leader.leadingTerm() == 0);
        Cluster.Member next = cluster.leader();
        assertNotEquals(leader.id(), next.id());
        Await.until(
                "it was handed over",
                () -> events.stream().anyMatch(event -> event instanceof ClusterEvent.LeadershipTransferred));

        long stands = leader.status().durableIndex();
        writeUntil(leader, acknowledged, () -> next.status().appliedIndex() > stands + 50);
        assertTrue(leader.status().durableIndex() < next.status().durableIndex(), "its log stands still");
        String reason = leader.reason();
        Path log = directory.resolve(leader.id()).resolve("log");
        assertTrue(reason.startsWith("MUSTER-0201 ") && reason.contains(log.toString()), reason);
        assertTrue(reason.contains("free some space"), reason);
        assertEquals(Phase.RUNNING, leader.status().phase());

        diskOf(at).full = false;
        Await.until("ready again", () -> leader.status().ready());
        cluster.converge();
        for (String line : acknowledged) {
            assertEquals(1, leader.journal().count(line));
        }
    }

    /** The end of each log is reserved for votes, so the cluster can still elect a leader and serve reads. */
    @ParameterizedTest
    @ValueSource(ints = {1, 24})
    void clusterWithFullDisksRefusesWritesButServesReadsAndElectsALeader(int writers) {
        start();
        Cluster.Member leader = cluster.leader();
        disks.values().forEach(disk -> disk.full = true);
        List<String> written = new CopyOnWriteArrayList<>();
        List<String> unknown = new CopyOnWriteArrayList<>();
        // The reserve exists only once a node knows that its segment is the last. The next test covers the time before.
        writeUntil(leader, written, this::allKnowThatTheyAreFull);
        assertAllWritersRefused(writers, leader, written, unknown);
        assertJournal(leader.read(), written, unknown);

        Cluster.Member last = cluster.leader();
        cluster.stop(cluster.indexOf(last));
        Cluster.Member next = cluster.leader();
        assertNotEquals(last.id(), next.id());
        assertJournal(next.read(), written, unknown);
        rethrowUnlessDiskFull(writeUntilRefused(next, "more-", written, unknown));

        disks.values().forEach(disk -> disk.full = false);
        next.write("there is room");
        written.add("there is room");
        assertJournal(next.read(), written, unknown);
    }

    /**
     * Three quarters of a segment are in flight before the shortage is known. They may use up the reserve, and then no
     * node leads until space is freed.
     */
    @Test
    void fullDisksRefuseConcurrentWritersWithoutLosingAcknowledgedWrites() {
        start();
        Cluster.Member node = cluster.leader();
        disks.values().forEach(disk -> disk.full = true);
        List<String> written = new CopyOnWriteArrayList<>();
        List<String> unknown = new CopyOnWriteArrayList<>();
        assertAllWritersRefused(24, node, written, unknown);

        disks.values().forEach(disk -> disk.full = false);
        node.write("there is room");
        written.add("there is room");
        assertJournal(node.read(), written, unknown);
    }

    private boolean allKnowThatTheyAreFull() {
        // Keeps the replicas in step, so that all reach their last segment together.
        cluster.converge();
        return IntStream.range(0, 3).allMatch(i -> cluster.get(i).reason().startsWith("MUSTER-0201 "));
    }

    private static void assertAllWritersRefused(
            int writers, Cluster.Member node, List<String> written, List<String> unknown) {
        List<CompletableFuture<StorageException>> refusals = new ArrayList<>();
        for (int writer = 0; writer < writers; writer++) {
            refusals.add(writeUntilRefused(node, "w" + writer + "-", written, unknown));
        }
        refusals.forEach(DiskFullTest::rethrowUnlessDiskFull);
    }

    private static void rethrowUnlessDiskFull(CompletableFuture<StorageException> told) {
        StorageException refusal = told.join();
        assertEquals(StorageException.Reason.DISK_FULL, refusal.reason());
        assertEquals(Outcome.DEFINITE, refusal.outcome());
        assertTrue(String.valueOf(refusal.getMessage()).contains("free some space"), refusal.getMessage());
    }

    /** Asserts that each acknowledged write was applied once, and no refused write at all. */
    private static void assertJournal(List<String> journal, List<String> written, List<String> unknown) {
        TreeSet<String> lines = new TreeSet<>(journal);
        assertEquals(journal.size(), lines.size(), "none is there twice");
        assertTrue(lines.containsAll(written));
        unknown.forEach(lines::remove);
        written.forEach(lines::remove);
        assertEquals(new TreeSet<>(), lines);
    }

    @Test
    void nodeWarnsOfLowDiskSpaceAndKeepsWorking() {
        cluster = Cluster.of(directory, 1).with("muster.disk.low-watermark", "5%");
        cluster.disk = path -> disks.computeIfAbsent(path, Disk::new);
        Cluster.Member node = cluster.start(0);
        Await.until("ready", () -> node.status().ready());
        assertNull(node.status().warning());
        diskOf(0).percentFree = 4;
        Await.until("it warns", () -> node.status().warning() != null);
        String warning = String.valueOf(node.status().warning());
        assertTrue(warning.startsWith("MUSTER-0205 ") && warning.contains(directory.toString()), warning);
        assertEquals(4 * GIB, node.node().metrics().get("muster_disk_free_bytes"));
        assertTrue(node.status().ready());
        node.write("there is room");
        diskOf(0).percentFree = 7;
        Await.until("there is room again", () -> node.status().warning() == null);
    }

    @Test
    void nodeWithAFullDiskCanRestart() {
        start();
        Cluster.Member leader = cluster.leader();
        Cluster.Member follower = cluster.others(leader).get(0);
        int at = cluster.indexOf(follower);
        List<String> acknowledged = new ArrayList<>();
        diskOf(at).full = true;
        writeUntil(
                leader,
                acknowledged,
                () -> follower.status().durableIndex() + 10 < leader.status().durableIndex());
        cluster.stop(at);
        // After a clean stop the log continues in the same segment, so the start needs no free space.
        Cluster.Member back = cluster.start(at);
        Await.until("it says why", () -> back.reason().startsWith("MUSTER-0201 "));
        diskOf(at).full = false;
        Await.until("ready again", () -> back.status().ready());
        cluster.converge();
        assertEquals(acknowledged, back.journal().lines().subList(0, acknowledged.size()));
    }
}
