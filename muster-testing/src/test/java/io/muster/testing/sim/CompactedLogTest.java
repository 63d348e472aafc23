package io.muster.testing.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.IdentityFile;
import io.muster.log.LogOptions;
import io.muster.log.LogOwner;
import io.muster.log.SegmentedLog;
import io.muster.raft.Entry;
import io.muster.raft.EntryId;
import io.muster.raft.EntryKind;
import io.muster.raft.Payload;
import io.muster.raft.Write;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the production log loses nothing in a crash while segments are removed or reused. */
class CompactedLogTest {
    private static final LogOptions OPTIONS = new LogOptions(LogOptions.SEGMENT_BYTES_MIN, 512, true);
    private static final LogOwner OWNER = new LogOwner(new UUID(1, 2), "n1", 42);

    private final SplittableRandom random = new SplittableRandom(1);
    private @Nullable Failpoint trap;
    private final SimDisk disk = new SimDisk(random, new Counts(), this::pass);

    private void pass(Failpoint place) {
        if (place == trap) {
            throw new SimCrash(place.label());
        }
    }

    private SegmentedLog open() {
        IdentityFile identity =
                IdentityFile.openOrCreate(disk, OWNER, OPTIONS.blockBytes(), random, () -> Instant.EPOCH);
        return SegmentedLog.open(disk, identity, OPTIONS, random, () -> Instant.EPOCH);
    }

    private static Entry entry(long index) {
        return new Entry(index, 1, EntryKind.COMMAND, Payload.wrap(new byte[3000]));
    }

    @ParameterizedTest
    @EnumSource(
            names = {"WRITE_BATCH", "FORCE_BATCH", "RECYCLE_SEGMENT", "CLEAR_SEGMENT", "FORCE_SEGMENT", "DELETE_FILE"})
    void aCrashDuringSegmentReuseLosesNothing(Failpoint place) {
        for (SimDisk.Loss loss : SimDisk.Loss.values()) {
            SegmentedLog log = open();
            long first = log.restored(1).terms().lastIndex() + 1;
            for (long index = first; index < first + 60; index++) {
                log.write(List.of(new Write.Append(1, index, List.of(entry(index)))));
                log.force();
            }
            boolean[] forced = {false};
            trap = place;
            assertThrows(SimCrash.class, () -> {
                log.write(List.of(new Write.CompactPrefix(1, 1, new EntryId(first + 50, 1))));
                log.force();
                forced[0] = true;
                log.prepare();
            });
            trap = null;
            disk.stop(loss);
            SegmentedLog again = open();
            long base = again.restored(1).terms().base().index();
            assertTrue(base == first + 50 || !forced[0], "base " + base);
            assertEquals(first + 59, again.restored(1).terms().lastIndex());
            assertEquals(
                    first + 59 - base,
                    again.read(1, base + 1, first + 59, Long.MAX_VALUE).size());
            again.close();
        }
    }
}
