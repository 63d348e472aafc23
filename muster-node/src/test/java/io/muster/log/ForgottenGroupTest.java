package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.EntryId;
import io.muster.raft.Write;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a deleted group releases its space and stays deleted after a restart. */
@Tag("slow")
final class ForgottenGroupTest {
    private final CrashDevice device = new CrashDevice();

    private static void append(SegmentedLog log, int group, long from, long to, int bytes) {
        log.write(List.of(new Write.Append(group, from, Logs.entries(from, to, 1, bytes))));
    }

    /**
     * Returns a log in which group 1 fills many segments, and a few entries of group 2 in the first retain them all.
     */
    private SegmentedLog longLog() {
        SegmentedLog log = Logs.open(device);
        append(log, 2, 1, 3, 300);
        log.write(List.of(Logs.vote(2, 1, 4, 3)));
        for (int i = 0; i < 60; i++) {
            append(log, 1, 10L * i + 1, 10L * i + 10, 300);
            log.force();
        }
        log.write(List.of(new Write.CompactPrefix(1, 600, new EntryId(600, 1))));
        log.force();
        assertEquals(0, log.stats().segmentsGone(), "group 2 holds them");
        return log;
    }

    @Test
    void deletingAGroupFreesItsLogSegmentsAtOnce() {
        SegmentedLog log = longLog();
        log.forget(2);
        log.force();
        assertTrue(log.stats().segmentsGone() >= 6);
        assertEquals(Set.of(1), Logs.open(device).groups());
    }

    /** Its records remain in segments that other groups need, before and after the recovery checkpoint. */
    @Test
    void aRemovedGroupStaysRemovedAfterARestartAlthoughItsRecordsAreStillOnDisk() {
        SegmentedLog log = Logs.open(device);
        append(log, 1, 1, 3, 300);
        append(log, 2, 1, 3, 300);
        log.write(List.of(Logs.vote(2, 1, 4, 3)));
        log.forget(2);
        append(log, 1, 4, 5, 300);
        log.force();
        log = Logs.open(device);
        assertEquals(Set.of(1), log.groups());
        for (int i = 0; i < 30; i++) {
            append(log, 1, 10L * i + 6, 10L * i + 15, 300);
            log.force();
        }
        log = Logs.open(device);
        assertEquals(Set.of(1), log.groups());
        assertEquals(305, log.read(1, 1, 400, Long.MAX_VALUE).size());
    }

    /** The record either fits the active segment or starts the next one. */
    @Test
    void aRemovedGroupStaysRemovedAfterARestartAtAnySegmentFillLevel() {
        for (int filled = 0; filled < 80; filled++) {
            CrashDevice full = new CrashDevice();
            SegmentedLog log = Logs.open(full);
            append(log, 2, 1, 1, 10);
            for (int i = 1; i <= 20 + filled; i++) {
                append(log, 1, i, i, 300);
            }
            log.forget(2);
            log.force();
            log.mark();
            assertEquals(Set.of(1), Logs.open(full).groups(), "behind " + filled);
        }
    }
}
