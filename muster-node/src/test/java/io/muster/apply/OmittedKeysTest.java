package io.muster.apply;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.apply.entry.Applied;
import io.muster.apply.entry.ApplyLimits;
import io.muster.apply.entry.Envelope;
import io.muster.apply.entry.Stored;
import io.muster.apply.keys.IdempotencyKeys;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.spi.CommandHandler;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A snapshot's keys and the recent keys of a base together give the table at the seal. */
class OmittedKeysTest {
    private static byte[] bytes(IdempotencyKeys table) {
        Packer out = new Packer();
        table.freeze().accept(out);
        return out.toByteArray();
    }

    private static IdempotencyKeys read(byte[] bytes, long cut) {
        IdempotencyKeys table = new IdempotencyKeys(ApplyLimits.DEFAULT, CommandHandler.NONE);
        table.read(new Unpacker(bytes), cut);
        return table;
    }

    private static void keep(IdempotencyKeys table, String key, long window, long index, int result) {
        table.keep(
                new Envelope.Key(key, window, 250),
                new byte[16],
                new Stored(Applied.Kind.RESULT, index, new byte[result]),
                index,
                false,
                false);
    }

    @Test
    void anySnapshotPastTheCutGivesTheSameTable() {
        for (int seed = 0; seed < 100; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            IdempotencyKeys live = new IdempotencyKeys(ApplyLimits.DEFAULT, CommandHandler.NONE);
            int cut = random.nextInt(500, 600);
            int taken = random.nextInt(cut, 600);
            byte[] snapshot = null;
            for (int index = 1; index <= 600; index++) {
                live.sweep(index);
                keep(live, "key " + random.nextInt(1000), random.nextInt(1, 600), index, random.nextInt(300));
                if (random.nextInt(100) == 0) {
                    live.extend(random.nextInt(-20, 20));
                }
                snapshot = index == taken ? bytes(live) : snapshot;
            }
            IdempotencyKeys recent = live.after(cut);
            IdempotencyKeys restored = read(snapshot, 0);
            restored.continueWith(recent);

            assertTrue(restored.isOriginOf(recent), "seed " + seed);
            assertArrayEquals(bytes(live), bytes(restored));
            assertEquals(live.usage().weight(), restored.usage().weight());
            assertEquals(recent.omitted(), read(bytes(live), cut).omitted());
        }
    }

    @Test
    void aMissingKeyOrAnotherResultIsNoticed() {
        IdempotencyKeys live = new IdempotencyKeys(ApplyLimits.DEFAULT, CommandHandler.NONE);
        keep(live, "a", 100, 1, 1);
        IdempotencyKeys old = read(bytes(live), 0);
        IdempotencyKeys other = read(bytes(live), 0);
        keep(live, "b", 100, 2, 1);
        keep(other, "b", 100, 2, 2);
        IdempotencyKeys recent = live.after(2);
        old.continueWith(recent);
        other.continueWith(recent);

        assertFalse(old.isOriginOf(recent));
        assertFalse(other.isOriginOf(recent));
    }
}
