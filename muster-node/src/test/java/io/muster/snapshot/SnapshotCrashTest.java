package io.muster.snapshot;

import static io.muster.snapshot.Snapshots.CHUNK;
import static io.muster.snapshot.Snapshots.content;
import static io.muster.snapshot.Snapshots.mark;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice;
import io.muster.raft.Membership;
import io.muster.raft.SnapshotMark;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Crashes at every operation, on a disk that keeps a random part of the unsynced data. */
@Tag("slow")
class SnapshotCrashTest {
    private static final int BYTES = 20 * CHUNK + 30;

    private final SplittableRandom random = new SplittableRandom(7);

    /** The operations on the store before a crash. */
    private interface Operations {
        /** Returns after the last operation, or throws {@link CrashDevice.Crash}. */
        void run(SnapshotStore store);
    }

    /** Returns false if the operations finished before the crash. */
    private boolean crashes(CrashDevice disk, int operation, int keepOf8, Operations operations) {
        SnapshotStore store = Snapshots.open(disk);
        disk.crashAfter(operation);
        boolean crashed = false;
        try {
            operations.run(store);
        } catch (CrashDevice.Crash e) {
            crashed = true;
        }
        disk.restart(random, keepOf8);
        return crashed;
    }

    @Test
    void theOldSnapshotStaysUntilTheNewOneIsDurable() {
        int crashes = 0;
        for (int round = 0; round < 20; round++) {
            for (int keepOf8 : List.of(0, 4, 8)) {
                int operation = 0;
                while (crashOnce(operation, keepOf8)) {
                    operation++;
                }
                crashes += operation;
            }
        }
        assertTrue(crashes > 60 * 25, crashes + " crashes");
    }

    private boolean crashOnce(int operation, int keepOf8) {
        CrashDevice disk = new CrashDevice();
        Snapshots.take(Snapshots.open(disk), 1, 10, BYTES);
        boolean[] committed = {false};
        boolean crashed = crashes(disk, operation, keepOf8, store -> {
            Snapshots.take(store, 1, 20, BYTES);
            committed[0] = true;
        });
        SnapshotStore store = Snapshots.open(disk);
        List<SnapshotMark> marks = store.marks(1);
        assertEquals(Optional.empty(), store.damage(1), "what was never finished does not look damaged");
        assertTrue(!marks.isEmpty(), "one is always there");
        assertTrue(!committed[0] || marks.getFirst().equals(mark(20)), "what was committed is there");
        for (SnapshotMark mark : marks) {
            assertArrayEquals(content(mark.last().index(), BYTES), Snapshots.read(store, 1, mark));
        }
        assertEquals(marks.size(), disk.list("snap").size(), "and nothing else");
        // a snapshot that was seen after a restart must not be gone after the next
        disk.restart(random, 0);
        assertEquals(marks, Snapshots.open(disk).marks(1));
        // Leftovers of the first attempt must neither block the same snapshot nor pass for it.
        boolean again = crashes(disk, random.nextInt(40), keepOf8, next -> Snapshots.take(next, 1, 20, BYTES));
        store = Snapshots.open(disk);
        assertEquals(Optional.empty(), store.damage(1));
        if (!again) {
            assertArrayEquals(content(20, BYTES), Snapshots.read(store, 1, mark(20)));
        }
        return crashed;
    }

    /** A process that has seen the snapshot may compact the log. */
    @Test
    void aSnapshotFoundAtStartupAfterAProcessCrashSurvivesALaterPowerLoss() {
        boolean ended = false;
        for (int operation = 0; !ended; operation++) {
            CrashDevice disk = new CrashDevice();
            Snapshots.take(Snapshots.open(disk), 1, 10, BYTES);
            SnapshotStore killed = Snapshots.open(disk);
            disk.crashAfter(operation);
            try {
                Snapshots.take(killed, 1, 20, BYTES);
                ended = true;
            } catch (CrashDevice.Crash e) {
                ended = false; // only the process died: the page cache shows all that it did
            }
            disk.crashAfter(Integer.MAX_VALUE);
            SnapshotMark seen = Snapshots.open(disk).marks(1).getFirst();
            disk.restart(random, 0);
            assertEquals(seen, Snapshots.open(disk).marks(1).getFirst());
            assertArrayEquals(content(seen.last().index(), BYTES), Snapshots.read(Snapshots.open(disk), 1, seen));
        }
    }

    @Test
    void aDownloadResumedAfterAFailedFsyncYieldsASnapshotThatSurvivesAPowerLoss() {
        // so many members that the header has sectors of its own
        Membership many = Membership.ofVoters(LongStream.rangeClosed(1, 60).toArray());
        SnapshotMark mark = new SnapshotMark(mark(20).last(), many.encode());
        byte[] all = content(20, BYTES);
        CrashDevice disk = new CrashDevice();
        disk.forgetOnFailedForce(true);
        SnapshotWriter killed = Snapshots.open(disk).receive(1, mark, contentOf(all));
        disk.failAt(CrashDevice.Op.FORCE);
        assertThrows(UncheckedIOException.class, () -> killed.write(all, 0, BYTES));
        disk.failWith((op, name) -> {});
        SnapshotStore next = Snapshots.open(disk);
        SnapshotWriter writer = next.resume(1, mark).orElseThrow();
        while (writer.recover()) {
            assertTrue(writer.length() <= BYTES);
        }
        assertEquals(2 * CHUNK, writer.length());
        writer.write(all, 2 * CHUNK, BYTES - 2 * CHUNK);
        writer.commit();
        disk.restart(random, 0);
        assertArrayEquals(all, Snapshots.read(Snapshots.open(disk), 1, mark));
    }

    /** A new group with the same name would restore it. */
    @Test
    void theSnapshotOfADeletedGroupStaysDeletedAfterARestart() {
        CrashDevice disk = new CrashDevice();
        Snapshots.take(Snapshots.open(disk), 1, 10, BYTES);
        Snapshots.open(disk).forget(1);
        assertEquals(List.of(), Snapshots.open(disk).marks(1));
        disk.restart(random, 0);
        assertEquals(List.of(), Snapshots.open(disk).marks(1));
    }

    private static SnapshotContent contentOf(byte[] all) {
        CRC32C crc = new CRC32C();
        crc.update(all);
        return new SnapshotContent(all.length, (int) crc.getValue());
    }

    @Test
    void aDownloadResumesAfterACrash() {
        byte[] all = content(20, BYTES);
        SnapshotContent expected = contentOf(all);
        for (int keepOf8 : List.of(0, 4, 8)) {
            boolean crashed = true;
            for (int operation = 0; crashed; operation++) {
                CrashDevice disk = new CrashDevice();
                disk.forgetOnFailedForce(true);
                Snapshots.take(Snapshots.open(disk), 1, 10, BYTES);
                long[] there = {0};
                crashed = crashes(disk, operation, keepOf8, store -> {
                    SnapshotWriter writer = store.receive(1, mark(20), expected);
                    for (int from = 0; from < BYTES; from += CHUNK) {
                        writer.write(all, from, Math.min(CHUNK, BYTES - from));
                        there[0] = keepOf8 == 8 ? writer.length() / CHUNK * CHUNK : 0;
                    }
                    writer.commit();
                });
                if (crashed) {
                    // Crash the resumed download too, until it completes.
                    while (crashes(
                            disk, random.nextInt(40), keepOf8, store -> recover(store, all, expected, there[0]))) {
                        there[0] = 0;
                    }
                }
                SnapshotStore store = Snapshots.open(disk);
                assertEquals(mark(20), store.marks(1).getFirst());
                assertArrayEquals(all, Snapshots.read(store, 1, mark(20)));
                assertEquals(store.marks(1).size(), disk.list("snap").size());
            }
        }
    }

    private static void recover(SnapshotStore store, byte[] all, SnapshotContent expected, long there) {
        assertEquals(Optional.empty(), store.damage(1));
        if (store.marks(1).getFirst().equals(mark(20))) {
            return;
        }
        SnapshotWriter writer = store.resume(1, mark(20)).orElse(null);
        if (writer == null) {
            writer = store.receive(1, mark(20), expected);
        } else {
            assertEquals(expected, writer.expected());
            while (writer.recover()) {
                assertTrue(writer.length() <= BYTES);
            }
        }
        int from = (int) writer.length();
        assertTrue(from >= there, "goes on at " + from + ", but " + there + " bytes were there");
        writer.write(all, from, BYTES - from);
        writer.commit();
    }
}
