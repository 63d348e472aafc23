package io.muster.testing.sim;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.EntryId;
import io.muster.raft.Payload;
import io.muster.raft.SnapshotMark;
import io.muster.snapshot.SnapshotContent;
import io.muster.snapshot.SnapshotDamagedException;
import io.muster.snapshot.SnapshotReader;
import io.muster.snapshot.SnapshotStore;
import io.muster.snapshot.SnapshotWriter;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the production snapshot files with a crash at every failpoint. */
class SnapshotsOnSimDiskTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final int CHUNK = 600;
    private static final byte[] STATE = new byte[12 * CHUNK + 17];
    private static final SnapshotMark OLD = new SnapshotMark(new EntryId(10, 1), Payload.wrap(new byte[] {1}));
    private static final SnapshotMark NEW = new SnapshotMark(new EntryId(20, 2), Payload.wrap(new byte[] {2}));
    private static final List<Failpoint> TAKEN = List.of(
            Failpoint.CREATE_SNAPSHOT,
            Failpoint.WRITE_SNAPSHOT,
            Failpoint.FORCE_SNAPSHOT,
            Failpoint.RENAME_SNAPSHOT,
            Failpoint.FORCE_SNAPSHOT_DIRECTORY,
            Failpoint.DELETE_SNAPSHOT);
    private static final List<Failpoint> INSTALLED = List.of(
            Failpoint.CREATE_SNAPSHOT,
            Failpoint.WRITE_INSTALL,
            Failpoint.FORCE_INSTALL,
            Failpoint.RENAME_INSTALL,
            Failpoint.FORCE_SNAPSHOT_DIRECTORY,
            Failpoint.DELETE_SNAPSHOT);

    static {
        new SplittableRandom(5).nextBytes(STATE);
    }

    private final SplittableRandom random = new SplittableRandom(3);
    private @Nullable Failpoint place;
    private int passes;
    private final SimDisk disk = new SimDisk(random.split(), new Counts(), this::pass);

    private void pass(Failpoint passed) {
        if (passed == place && passes-- == 0) {
            place = null;
            throw new SimCrash(passed.label());
        }
    }

    private static SnapshotContent content() {
        CRC32C crc = new CRC32C();
        crc.update(STATE);
        return new SnapshotContent(STATE.length, (int) crc.getValue());
    }

    private static void write(SnapshotWriter writer) {
        int from = (int) writer.length();
        writer.write(STATE, from, STATE.length - from);
        writer.commit();
    }

    private void take(SnapshotMark mark) {
        write(SnapshotStore.open(disk, CLUSTER, CHUNK).write(1, mark));
    }

    private void install(SnapshotMark mark) {
        SnapshotStore store = SnapshotStore.open(disk, CLUSTER, CHUNK);
        Optional<SnapshotWriter> left = store.resume(1, mark);
        if (left.isPresent()) {
            while (left.get().recover()) {
                assertTrue(left.get().length() <= STATE.length);
            }
        }
        write(left.orElseGet(() -> store.receive(1, mark, content())));
    }

    /** Crashes at every pass of every failpoint, with each kind of loss, and checks what survives. */
    private void stopEverywhere(List<Failpoint> places, Runnable work) {
        for (Failpoint each : places) {
            int stops = 0;
            for (SimDisk.Loss loss : SimDisk.Loss.values()) {
                for (int pass = 0; stopAt(each, pass, loss, work); pass++) {
                    stops++;
                }
            }
            assertTrue(stops >= 3, "nobody was stopped at: " + each.label());
        }
    }

    private boolean stopAt(Failpoint where, int pass, SimDisk.Loss loss, Runnable work) {
        disk.wipe();
        take(OLD);
        place = where;
        passes = pass;
        boolean stopped = false;
        try {
            work.run();
        } catch (SimCrash e) {
            stopped = true;
        }
        place = null;
        disk.stop(loss);
        SnapshotStore store = SnapshotStore.open(disk, CLUSTER, CHUNK);
        assertEquals(Optional.empty(), store.damage(1), "stopped at: " + where.label());
        assertFalse(store.marks(1).isEmpty(), "one is always there");
        assertTrue(stopped || store.marks(1).getFirst().equals(NEW));
        for (SnapshotMark mark : store.marks(1)) {
            try (SnapshotReader reader = store.read(1, mark.last()).orElseThrow()) {
                assertArrayEquals(STATE, reader.piece(0, STATE.length));
            }
        }
        work.run();
        assertEquals(NEW, SnapshotStore.open(disk, CLUSTER, CHUNK).marks(1).getFirst(), "the next try goes well");
        return stopped;
    }

    @Test
    @Tag("MU52")
    void theOldSnapshotSurvivesACrashAtAnyStepOfTakingANewSnapshot() {
        stopEverywhere(TAKEN, () -> take(NEW));
    }

    @Test
    void theOldSnapshotSurvivesACrashAtAnyStepOfInstallingADownloadedSnapshot() {
        stopEverywhere(INSTALLED, () -> install(NEW));
    }

    /** A power loss may keep a rename but lose the earlier replacement of the file under that name. */
    @Test
    void anAbandonedSnapshotIsNotMistakenForALaterOneOfTheSameName() {
        for (int round = 0; round < 100; round++) {
            disk.wipe();
            take(OLD);
            SnapshotStore store = SnapshotStore.open(disk, CLUSTER, CHUNK);
            SnapshotWriter givenUp = store.write(1, NEW);
            write(store.write(2, OLD)); // fsyncs the directory entry of the first file
            givenUp.abort();
            SnapshotWriter again = store.write(1, NEW);
            place = Failpoint.FORCE_SNAPSHOT_DIRECTORY;
            passes = 0;
            assertThrows(SimCrash.class, () -> write(again));
            disk.stop(SimDisk.Loss.RANDOM);
            assertEquals(
                    Optional.empty(), SnapshotStore.open(disk, CLUSTER, CHUNK).damage(1));
        }
    }

    @Test
    void readingASnapshotFileWithAFlippedBitFailsAndReportsTheFile() {
        take(OLD);
        String file = disk.damage().files().getFirst();
        disk.damage().flip(file, 3 * CHUNK, 5);
        SnapshotStore store = SnapshotStore.open(disk, CLUSTER, CHUNK);
        try (SnapshotReader reader = store.read(1, OLD.last()).orElseThrow()) {
            assertThrows(SnapshotDamagedException.class, () -> reader.piece(0, STATE.length));
        }
        assertEquals(file, store.damage(1).orElseThrow().file());
    }
}
