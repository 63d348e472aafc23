package io.muster.snapshot;

import static io.muster.snapshot.Snapshots.CHUNK;
import static io.muster.snapshot.Snapshots.content;
import static io.muster.snapshot.Snapshots.mark;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice;
import io.muster.raft.SnapshotMark;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a damaged snapshot never yields wrong content. */
@Tag("slow")
class SnapshotDamageTest {
    private static final int BYTES = 2 * CHUNK + 50;

    private final CrashDevice disk = new CrashDevice();
    private final String file;
    private final byte[] intact;

    SnapshotDamageTest() {
        Snapshots.take(Snapshots.open(disk), 1, 10, BYTES);
        file = "snap/" + disk.list("snap").getFirst();
        intact = disk.bytes(file).clone();
    }

    /** Replaces the snapshot file, reopens the store, and returns the damage that reading reports. */
    private SnapshotDamagedException damage(byte[] bytes) {
        disk.replace(file, bytes);
        SnapshotStore store = Snapshots.open(disk);
        Optional<SnapshotDamagedException> found = store.damage(1);
        if (found.isPresent()) {
            assertEquals(List.of(), store.marks(1));
        } else {
            assertEquals(List.of(mark(10)), store.marks(1));
            SnapshotDamagedException thrown =
                    assertThrows(SnapshotDamagedException.class, () -> Snapshots.read(store, 1, mark(10)));
            assertEquals(thrown, store.damage(1).orElseThrow(), "the store remembers");
            assertEquals(List.of(), store.marks(1));
        }
        SnapshotDamagedException damage = store.damage(1).orElseThrow();
        assertEquals(file, damage.file());
        return damage;
    }

    @Test
    void anyFlippedBitInASnapshotIsReportedWithItsApproximateOffset() {
        for (int at = 0; at < intact.length; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] bytes = intact.clone();
                bytes[at] ^= (byte) (1 << bit);
                long found = damage(bytes).offset();
                assertTrue(found <= at && at < found + CHUNK + 4, at + " was flipped, " + found + " reported");
            }
        }
    }

    @Test
    void aSnapshotFileTruncatedAtAnyLengthIsReportedAsDamaged() {
        for (int length = 0; length < intact.length; length++) {
            damage(Arrays.copyOf(intact, length));
        }
        damage(Arrays.copyOf(intact, intact.length + 1));
        damage(Arrays.copyOf(intact, intact.length + 512));
    }

    @Test
    void aSnapshotChunkFromAnotherOffsetOrAnotherSnapshotIsReportedAsDamage() {
        int first = 64 + mark(10).members().size();
        int second = first + 4 + CHUNK;
        byte[] swapped = intact.clone();
        System.arraycopy(intact, second, swapped, first, 4 + CHUNK);
        System.arraycopy(intact, first, swapped, second, 4 + CHUNK);
        assertEquals(first, damage(swapped).offset());
        // the same content of another group, of another entry, and of the same one with other members
        for (SnapshotMark mark : List.of(mark(10), mark(11), new SnapshotMark(mark(10).last(), mark(11).members()))) {
            CrashDevice other = new CrashDevice();
            try (SnapshotWriter writer = Snapshots.open(other).write(mark.equals(mark(10)) ? 2 : 1, mark)) {
                writer.write(content(10, BYTES), 0, BYTES);
                writer.commit();
            }
            byte[] foreign = other.bytes("snap/" + other.list("snap").getFirst());
            byte[] mixed = intact.clone();
            System.arraycopy(foreign, second, mixed, second, 4 + CHUNK);
            assertEquals(second, damage(mixed).offset());
        }
    }

    @Test
    void aRenamedSnapshotFileIsReportedAsDamaged() {
        SnapshotStore store = Snapshots.open(disk);
        Snapshots.take(store, 2, 10, BYTES);
        byte[] other = disk.bytes("snap/" + disk.list("snap").getLast()).clone();
        assertEquals(0, damage(other).offset());
        disk.replace(file, intact);
        assertArrayEquals(content(10, BYTES), Snapshots.read(Snapshots.open(disk), 1, mark(10)));
    }
}
