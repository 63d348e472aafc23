package io.muster.snapshot;

import static io.muster.snapshot.Snapshots.content;
import static io.muster.snapshot.Snapshots.mark;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice;
import io.muster.log.NoSpaceException;
import io.muster.raft.SnapshotMark;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group with a snapshot at the index 10, whose state grows by one byte with each entry. */
class SnapshotDeltasTest {
    private static final int BYTES = 70_000;
    private static final String FILE = "snap/00000001.delta";

    /** The delta at the index 20, as version 1 has written it. */
    private static final String RECORDED = "1f8b08000000000000ff636480002e28cd68ead22e00658bc0c480989f114c81859980"
            + "44c43c93db0c8c822d0c30c0285885640c120000590a221e62000000";

    private CrashDevice disk = new CrashDevice();

    @BeforeEach
    void takeSnapshot() {
        commit(open().write(1, mark(10)), state(10));
    }

    private SnapshotStore open() {
        return SnapshotStore.open(disk, Snapshots.CLUSTER, 40_000);
    }

    private static byte[] state(long index) {
        return Arrays.copyOf(content(1, BYTES), BYTES + (int) index);
    }

    private static void commit(SnapshotWriter writer, byte[] state) {
        try (writer) {
            writer.write(state, 0, state.length);
            writer.commit();
        }
    }

    private void save(long index, long spent) {
        commit(new SnapshotDeltas(open()).write(1, mark(index), spent), state(index));
    }

    /** Starts as a node would, checks the newest snapshot, and returns its index. */
    private long recover() {
        SnapshotStore store = open();
        new SnapshotDeltas(store).recover((group, entry) -> true);
        SnapshotMark newest = store.marks(1).getFirst();
        assertEquals(mark(newest.last().index()), newest);
        assertArrayEquals(state(newest.last().index()), Snapshots.read(store, 1, newest));
        assertEquals(store.marks(1).size(), disk.list("snap").size());
        return newest.last().index();
    }

    @Test
    void aDeltaIsSmallAndBecomesASnapshotAtTheStart() {
        save(20, 0);
        assertTrue(disk.bytes(FILE).length < 200);
        assertEquals(List.of(mark(10)), open().marks(1));
        assertEquals(20, recover());
    }

    @Test
    void aRecordedDeltaIsRead() {
        save(15, 0);
        disk.replace(FILE, HexFormat.of().parseHex(RECORDED));
        assertEquals(20, recover());
    }

    @Test
    void deltasThatAddUpToTheSnapshotGiveWayToOne() {
        save(20, BYTES);
        assertFalse(disk.exists(FILE));
        assertEquals(20, recover());
    }

    @Test
    void aStateThatHasGrownMuchIsWrittenWhole() {
        // The last chunk would fit into what the first has left of the buffer.
        save(62_000, 0);
        assertFalse(disk.exists(FILE));
        assertEquals(62_000, recover());
    }

    @Test
    void aDamagedSnapshotIsReplaced() {
        String name = "snap/" + disk.list("snap").getFirst();
        byte[] bytes = disk.bytes(name).clone();
        bytes[BYTES / 2]++;
        disk.replace(name, bytes);
        save(20, 0);
        assertEquals(20, recover());
    }

    @Test
    void aDeltaOfAReplacedSnapshotIsDiscarded() {
        save(20, 0);
        commit(open().write(1, mark(15)), state(15));
        assertEquals(15, recover());
    }

    @Test
    void aDeltaBeyondTheLogIsDiscarded() {
        save(20, 0);
        new SnapshotDeltas(open()).recover((group, entry) -> entry.index() < 20);
        assertEquals(10, recover());
    }

    @Test
    void aFullDiskDoesNotPreventTheStart() {
        save(20, 0);
        disk.failWith((operation, name) -> {
            if (operation == CrashDevice.Op.WRITE) {
                throw new NoSpaceException(name, new IOException("full"));
            }
        });
        assertEquals(10, recover());
    }

    @Test
    void damageNeverYieldsAWrongState() {
        save(20, 0);
        CrashDevice intact = disk;
        for (int at = 0; at < intact.bytes(FILE).length; at++) {
            byte[] bytes = intact.bytes(FILE).clone();
            disk = intact.copy();
            disk.replace(FILE, Arrays.copyOf(bytes, at));
            assertEquals(10, recover());
            bytes[at] = (byte) (bytes[at] ^ (1 << (at % 8)));
            disk = intact.copy();
            disk.replace(FILE, bytes);
            // Some bits of a gzip stream have no meaning.
            assertTrue(List.of(10L, 20L).contains(recover()));
        }
    }

    @Test
    void aCommittedDeltaSurvivesAPowerLossAtEachLaterStep() {
        save(20, 0);
        CrashDevice before = disk;
        SplittableRandom random = new SplittableRandom(1);
        for (int keepOf8 : List.of(0, 4, 4, 8)) {
            boolean crashed = true;
            for (int operations = 0; crashed; operations++) {
                disk = before.copy();
                disk.crashAfter(operations);
                long committed = 20;
                try {
                    save(30, 0);
                    committed = 30;
                    assertEquals(30, recover());
                    crashed = false;
                } catch (CrashDevice.Crash e) {
                    disk.restart(random, keepOf8);
                    assertTrue(recover() >= committed);
                }
            }
        }
    }
}
