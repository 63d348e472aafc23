package io.muster.cdi.release;

import static io.muster.cdi.release.BeanCluster.GROUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.cdi.release.Builds.First;
import io.muster.cdi.release.Builds.Second;
import io.muster.cdi.release.Editions.Original;
import io.muster.service.collection.ReplicatedCounter;
import io.muster.testing.files.Directories;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Named;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One node without the key, which is killed or stopped, and started with another build. */
@Tag("slow")
class CrashedBuildTest {
    @TempDir
    Path directory;

    private BeanCluster cluster;

    @BeforeEach
    void create() {
        cluster = new BeanCluster(directory, 1);
        cluster.properties.remove("muster.release");
        cluster.useSmallSegments();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Leaves the files as a kill would, directly after a deposit. Returns the balance. */
    private long killAfterAWrite() throws IOException {
        return killAfter(First.Bank.class, bank -> bank.deposit("ada", 5_000));
    }

    private <B, R> R killAfter(Class<B> bean, Function<B, R> write) throws IOException {
        cluster.startAll(bean);
        cluster.await(1, () -> cluster.status(1).snapshotIndex() > 0);
        Path data = directory.resolve("n1");
        Path copy = directory.resolve("copy");
        R result;
        long snapshot;
        do {
            snapshot = cluster.status(1).snapshotIndex();
            result = write.apply(cluster.on(1, bean));
            Directories.delete(Files.createDirectories(copy));
            try (Stream<Path> files = Files.walk(data)) {
                for (Path file : files.toList()) {
                    Files.copy(file, copy.resolve(data.relativize(file)));
                }
            }
        } while (cluster.status(1).snapshotIndex() != snapshot);
        cluster.stop(1);
        Directories.delete(data);
        Files.move(copy, data);
        return result;
    }

    @Test
    void aBuildThatHasNotChangedTheLastWritesReplaysThem() throws IOException {
        long balance = killAfterAWrite();
        cluster.startAll(First.Bank.class, Builds.Profiles.class);
        assertEquals(balance, cluster.on(1, First.Bank.class).balance("ada"));
    }

    @Test
    void aBuildThatHasChangedOneWaitsForTheOldBuild() throws IOException {
        long balance = killAfterAWrite();
        cluster.start(1, Second.Bank.class);
        assertTrue(cluster.awaitReason(1, "MUSTER-0612").contains("may have changed Bank.deposit(String,long)"));
        cluster.startAll(First.Bank.class);
        assertEquals(balance, cluster.on(1, First.Bank.class).balance("ada"));
    }

    @Test
    void aForcedHotfixGivesAFailedCallNoEffect() throws IOException {
        killAfter(Original.class, shelf -> assertThrows(Editions.Full.class, () -> shelf.check(-1)));
        cluster.start(1, Editions.Lenient.class);
        cluster.awaitReason(1, "MUSTER-0612");

        assertEquals(
                Map.of("dropped: failed calls of Shelf.check(int)", 1L),
                cluster.administration(1).forceRelease(GROUP, true, BeanCluster.TIMEOUT));
        cluster.administration(1).acceptLoss(GROUP, BeanCluster.TIMEOUT);
        cluster.administration(1).forceRelease(GROUP, false, BeanCluster.TIMEOUT);
        cluster.awaitReady(1);
        assertEquals(0, cluster.on(1, Editions.Lenient.class).count());
    }

    @Test
    void aSmallIdleStateIsSavedAndKeepsItsLog() {
        cluster.startAll(First.Bank.class);
        cluster.await(1, () -> cluster.status(1).snapshotIndex() > 0);
        for (int round = 0; round < 2; round++) {
            cluster.on(1, First.Bank.class).deposit("ada", 1);
            long index = cluster.status(1).commitIndex();
            cluster.await(1, () -> cluster.status(1).snapshotIndex() >= index);
            assertTrue(cluster.administration(1)
                            .log(GROUP, 0, 1, BeanCluster.TIMEOUT)
                            .firstIndex()
                    <= index);
        }
    }

    @Test
    void aDevelopmentNodeReplaysWithTheNewCode() throws IOException {
        cluster.properties.put("muster.preset", "development");
        long balance = killAfterAWrite();
        cluster.startAll(Second.Bank.class);
        assertEquals(balance - 4_900, cluster.on(1, Second.Bank.class).balance("ada"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "off"})
    void aDevelopmentNodeMovesDataAsideThatNoLongerFits(String key) throws IOException {
        cluster.properties.putAll(Map.of("muster.preset", "development", "muster.release", key));
        cluster.startAll(Original.class);
        cluster.on(1, Original.class).stock(3, 1);
        cluster.administration(1).snapshot(GROUP, BeanCluster.TIMEOUT);
        Path foreign = Files.writeString(directory.resolve("n1/other.db"), "");
        cluster.startAll(Editions.Retyped.class);
        assertTrue(Files.exists(foreign));
        assertEquals(0, cluster.on(1, Editions.Retyped.class).stock(0, 0));
        cluster.administration(1).snapshot(GROUP, BeanCluster.TIMEOUT);
        cluster.on(1, Editions.Retyped.class).stock(0, 0);
        cluster.startAll(First.Bank.class);
        assertEquals(1, cluster.on(1, First.Bank.class).deposit("ada", 1));

        cluster.stop(1);
        Files.move(directory.resolve("n1/outdated-1"), directory.resolve("first"));
        Directories.delete(directory.resolve("n1"));
        Files.move(directory.resolve("first"), directory.resolve("n1"));
        cluster.startAll(Original.class);
        assertEquals(3, cluster.on(1, Original.class).count());
    }

    @ApplicationScoped
    static class OnlyACounter {
        @Inject
        @Named("visits")
        ReplicatedCounter visits;

        long visit() {
            return visits.increment();
        }
    }

    @Test
    void aDevelopmentNodeStartsAfterItsLastBeanIsDeleted() {
        cluster.properties.put("muster.preset", "development");
        cluster.startAll(Original.class);
        cluster.on(1, Original.class).stock(3, 1);
        cluster.startAll(OnlyACounter.class);
        assertEquals(1, cluster.on(1, OnlyACounter.class).visit());
        assertTrue(Files.exists(directory.resolve("n1/outdated-1")));
    }

    @Test
    void aChangedTypeIsRefusedWithAndWithoutReleases() throws IOException {
        cluster.startAll(Original.class);
        cluster.on(1, Original.class).stock(3, 1);
        cluster.start(1, Editions.Retyped.class);
        assertTrue(cluster.awaitReason(1, "MUSTER-0611").contains("Shelf.due from LocalDateTime to Instant"));

        cluster.stop(1);
        Directories.delete(directory.resolve("n1"));
        cluster.properties.put("muster.release", "off");
        cluster.startAll(Original.class);
        cluster.on(1, Original.class).stock(3, 1);
        RuntimeException refusal = assertThrows(RuntimeException.class, () -> cluster.start(1, Editions.Retyped.class));
        assertTrue(refusal.getMessage().contains("Shelf.due from LocalDateTime to Instant"), refusal::getMessage);
        cluster.startAll(Original.class);
        assertEquals(3, cluster.on(1, Original.class).count());
    }

    @Test
    void anExistingClusterGetsReleases() {
        cluster.properties.put("muster.release", "off");
        cluster.startAll(First.Bank.class);
        cluster.on(1, First.Bank.class).deposit("ada", 5_000);
        cluster.properties.remove("muster.release");
        cluster.startAll(First.Bank.class);
        assertNotNull(cluster.release(1).active());
        cluster.startAll(Second.Bank.class);
        assertEquals(5_000, cluster.on(1, Second.Bank.class).balance("ada"));
    }

    @Test
    void aReplayByChangedCodeDoesNotBecomeTheFirstRelease() {
        cluster.properties.put("muster.release", "off");
        cluster.startAll(First.Bank.class);
        cluster.on(1, First.Bank.class).deposit("ada", 5_000);
        cluster.properties.remove("muster.release");
        cluster.startAll(Second.Bank.class);
        assertEquals(100, cluster.on(1, Second.Bank.class).balance("ada"));
        assertNull(cluster.release(1).active());
        String warning = String.valueOf(cluster.status(1).warning());
        assertTrue(warning.contains("MUSTER-0613") && warning.contains("MUSTER-0621 group"), warning);

        cluster.startAll(First.Bank.class);
        assertEquals(5_000, cluster.on(1, First.Bank.class).balance("ada"));
        assertNotNull(cluster.release(1).active());
    }

    @Test
    void theLossOfADeletedBeanNamesARemedyThatFits() {
        cluster.startAll(First.Bank.class, Builds.Profiles.class);
        cluster.on(1, Builds.Profiles.class).put("ada", new First.Profile("Ada"));
        cluster.start(1, First.Bank.class);
        String reason = cluster.awaitReason(1, "MUSTER-0611");
        assertTrue(
                reason.contains("Profiles.byAccount of a deleted bean") && reason.contains("@Replicated(\"Profiles\")"),
                reason);
    }
}
