package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.EntryId;
import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests log compaction and the recycling of segments. */
@Tag("slow")
final class CompactionTest {
    private final CrashDevice device = new CrashDevice();
    private final LogModel model = new LogModel();

    private void write(SegmentedLog log, Write... unit) {
        log.write(List.of(unit));
        model.apply(List.of(unit));
    }

    private static Write append(int group, long from, long to, long term) {
        return new Write.Append(group, from, Logs.entries(from, to, term, 300));
    }

    private static Write compact(int group, long index, long term) {
        return new Write.CompactPrefix(group, index, new EntryId(index, term));
    }

    /** Returns a log of about eight segments. Group 1 has entries in all, and group 2 in the first and the fifth. */
    private SegmentedLog longLog() {
        SegmentedLog log = Logs.open(device);
        write(log, append(2, 1, 3, 1), Logs.vote(2, 1, 4, 3));
        for (int i = 0; i < 60; i++) {
            write(log, append(1, 10L * i + 1, 10L * i + 10, 1));
            if (i == 35) {
                write(log, append(2, 4, 6, 2));
            }
            log.force();
        }
        assertTrue(device.list("log").size() >= 7);
        return log;
    }

    private SegmentedLog reopened() {
        SegmentedLog log = Logs.open(device);
        assertTrue(model.heldBy(log), model::toString);
        return log;
    }

    @Test
    void unneededSegmentsAreRemovedOnceTheCompactionIsDurable() {
        SegmentedLog log = longLog();
        List<String> all = device.list("log");
        write(log, compact(1, 600, 1));
        log.force();
        log.prepare();
        assertEquals(all.getFirst(), device.list("log").getFirst(), "the idle group holds them");
        assertEquals(0, log.stats().segmentsGone());
        assertTrue(log.span(2) > 7 * 32_000);

        write(log, compact(2, 3, 1));
        device.trace.clear();
        log.prepare();
        assertFalse(device.trace.stream().anyMatch(event -> event.contains(all.getFirst())), "not durable yet");
        log.force();
        assertTrue(log.stats().segmentsGone() >= 3);
        assertTrue(log.span(2) < 5 * 32_000);
        log.prepare();
        assertTrue(device.list("log").size() <= all.size() - 3 + SegmentPool.SPARES_MAX + 1);
        reopened();
    }

    @Test
    void aCompactionSharesOneWriteAndOneFsyncWithTheRestOfItsBatch() {
        SegmentedLog log = longLog();
        log.prepare();
        String active = "log/" + device.list("log").get(device.list("log").size() - 2);
        device.trace.clear();
        write(log, compact(1, 600, 1), compact(2, 6, 2), append(1, 601, 601, 2));
        log.force();
        assertEquals(List.of("WRITE " + active, "FORCE " + active), device.trace);
        assertTrue(log.stats().segmentsGone() >= 6);
    }

    @Test
    void aRecycledSegmentIsZeroedBeforeReuse() {
        SegmentedLog log = longLog();
        write(log, compact(1, 590, 1), compact(2, 6, 2));
        log.force();
        device.trace.clear();
        log.prepare();
        assertFalse(device.trace.stream().anyMatch(event -> event.startsWith("CREATE")), device.trace::toString);
        assertTrue(device.trace.get(0).startsWith("RENAME log/"));
        assertEquals("FORCE_DIRECTORY log", device.trace.get(1), "before anything is overwritten");
        byte[] fresh = device.bytes("log/" + device.list("log").getLast());
        for (int at = SegmentHeader.BYTES; at < fresh.length; at++) {
            assertEquals(0, fresh[at]);
        }
        // some wait to be used again, the others are deleted
        assertEquals(SegmentPool.SPARES_MAX + 2, device.list("log").size(), device.list("log")::toString);
        for (int i = 0; i < 60; i++) {
            write(log, append(1, 10L * i + 601, 10L * i + 610, 2));
            log.force();
        }
        reopened();
    }

    @Test
    void regularCompactionBoundsTheNumberOfSegments() {
        SegmentedLog log = longLog();
        write(log, compact(2, 6, 2));
        for (int i = 0; i < 600; i++) {
            write(log, append(1, 5L * i + 601, 5L * i + 605, 2));
            if (i % 20 == 0) {
                write(log, compact(1, 5L * i + 601, 2));
            }
            log.force();
            log.prepare();
            int most = 2 + 2 + SegmentPool.SPARES_MAX + 1;
            assertTrue(i == 0 || device.list("log").size() <= most, device.list("log")::toString);
        }
        reopened();
    }

    @Test
    void aCompactedLogReopensAfterACrashOrACleanStop() {
        SegmentedLog log = longLog();
        write(log, compact(2, 3, 1), compact(1, 333, 1));
        log.force();
        log.prepare();
        log = reopened();
        write(log, append(1, 601, 640, 3), append(2, 7, 9, 3));
        log.close();
        log = reopened();
        log.close();
        reopened();
    }

    /** Truncated entries remain in older segments with their old terms, and some of those segments are removed. */
    @Test
    void truncatedEntriesDoNotReappearAfterCompactionAndRestart() {
        SegmentedLog log = longLog();
        write(log, new Write.TruncateSuffix(1, 1, 90, 2), append(1, 90, 400, 2));
        log.force();
        write(log, new Write.TruncateSuffix(1, 1, 395, 5), new Write.TruncateSuffix(2, 1, 5, 5));
        log.force();
        write(log, compact(1, 95, 2), compact(2, 3, 1));
        log.force();
        log.prepare();
        assertTrue(log.stats().segmentsGone() > 0);
        log = reopened();
        // A snapshot from the leader that conflicts with this log discards all later entries.
        write(log, compact(1, 200, 4), append(2, 5, 6, 6));
        write(log, append(1, 201, 260, 4));
        log.force();
        log.prepare();
        log = reopened();
        write(log, append(1, 261, 400, 7));
        log.force();
        reopened();
    }

    @Test
    void aMissingSegmentPreventsOpeningTheLogOnlyIfItHeldUncompactedEntries() {
        SegmentedLog log = longLog();
        write(log, compact(1, 333, 1), compact(2, 3, 1));
        log.force();
        int gone = (int) log.stats().segmentsGone();
        assertTrue(gone >= 3);
        List<String> names = device.list("log");
        for (int i = 0; i < names.size() - 1; i++) {
            CrashDevice disk = device.copy();
            disk.lose("log/" + names.get(i));
            if (i < gone) {
                assertTrue(model.heldBy(Logs.open(disk)));
            } else {
                LogDamagedException damage = assertThrows(LogDamagedException.class, () -> Logs.open(disk));
                assertEquals("log/" + names.get(i), damage.file());
            }
        }
    }

    /** Crashes at each step of removal and reuse, and loses a random part of the unsynced data. */
    @Test
    void aCrashAtAnyStepOfReusingASegmentFileLosesNoSyncedEntry() {
        SegmentedLog before = longLog();
        before.close();
        CrashDevice whole = device.copy();
        int crashes = 0;
        for (int step = 0; ; step++) {
            boolean done = false;
            for (int seed = 0; seed < 12; seed++) {
                RandomGenerator random = new SplittableRandom(1000L * step + seed);
                CrashDevice disk = whole.copy();
                SegmentedLog log = Logs.open(disk);
                LogModel now = new LogModel(model);
                List<Write> unit = List.of(compact(1, 555, 1), compact(2, 6, 2), append(1, 601, 602, 2));
                disk.crashAfter(step);
                try {
                    log.write(unit);
                    log.force();
                    now.apply(unit);
                    log.prepare();
                    log.write(List.of(append(1, 603, 700, 2)));
                    log.force();
                    now.apply(List.of(append(1, 603, 700, 2)));
                    log.prepare();
                    done = true;
                } catch (CrashDevice.Crash e) {
                    crashes++;
                }
                disk.restart(random, random.nextInt(9));
                SegmentedLog again = Logs.open(disk);
                assertTrue(holdsAPrefix(again, now, unit), "step " + step + " seed " + seed);
            }
            if (done) {
                break;
            }
        }
        assertTrue(crashes > 12 * 15, "only " + crashes + " crashes");
    }

    private static boolean holdsAPrefix(SegmentedLog log, LogModel acknowledged, List<Write> unit) {
        List<Write> possible = new ArrayList<>();
        if (acknowledged.of(1).last() == 600) {
            possible.addAll(LogModel.records(unit));
        }
        possible.addAll(LogModel.records(List.of(append(1, 603, 700, 2))));
        LogModel now = new LogModel(acknowledged);
        boolean found = now.heldBy(log);
        for (int i = 0; i < possible.size() && !found && acknowledged.of(1).last() < 700; i++) {
            found = now.apply(possible.subList(i, i + 1)).heldBy(log);
        }
        return found;
    }

    @Test
    void aLogOnAFullDiskStaysWritableByReusingCompactedSegmentFiles() {
        SegmentedLog log = longLog();
        device.failWith((op, name) -> {
            if (op == CrashDevice.Op.CREATE) {
                throw new NoSpaceException(name + ": no room", new java.io.IOException("no space left"));
            }
        });
        assertThrows(NoSpaceException.class, log::prepare);
        write(log, compact(1, 600, 1), compact(2, 6, 2));
        log.force();
        for (int i = 0; i < 100; i++) {
            log.prepare();
            write(log, append(1, 5L * i + 601, 5L * i + 605, 2), compact(1, 5L * i + 603, 2));
            log.force();
        }
        device.failWith((op, name) -> {}); // Recovery after a crash needs space for one segment.
        reopened();
    }

    @Test
    void compactedSegmentsAreDeletedInsteadOfReusedAfterTheSegmentSizeChanges() {
        longLog();
        SegmentedLog log = Logs.open(device, new LogOptions(64 << 10, 512, true), new SplittableRandom(5));
        write(log, compact(1, 600, 1), compact(2, 6, 2));
        log.force();
        log.prepare();
        assertEquals(2, device.list("log").size());
        assertEquals(64 << 10, device.bytes("log/" + device.list("log").getLast()).length);
    }

    /** With more than 4096 groups a checkpoint has several parts, and a crash may leave only the first of them. */
    @Test
    void theLogReopensAndAcceptsWritesAfterAPartlyWrittenCheckpoint() {
        LogOptions options = new LogOptions(2 << 20, 512, true);
        SegmentedLog log = Logs.open(device, options, new SplittableRandom(1));
        List<Write> votes = new ArrayList<>();
        for (int group = 10; group < 5010; group++) {
            votes.add(Logs.vote(group, 1, 1, 1));
        }
        write(log, votes.toArray(new Write[0]));
        write(log, append(1, 1, 6000, 1));
        long before = log.stats().bytes();
        write(log, compact(1, 6000, 1));
        assertTrue(log.stats().bytes() - before > 5000 * 72, "compaction has written a checkpoint");
        log.force();
        String active = "log/" + device.list("log").getLast();
        byte[] bytes = device.bytes(active).clone();
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        java.util.Arrays.fill(bytes, end - 1000, end, (byte) 0); // in its last part
        device.replace(active, bytes);
        for (int i = 0; i < 3; i++) {
            log = Logs.open(device, options, new SplittableRandom(2 + i));
            assertTrue(model.heldBy(log));
            write(log, append(1, 6001 + i, 6001 + i, 1));
            log.force();
        }
    }

    @Test
    void withFsyncDisabledCompactedSegmentsAreRemovedOnlyWhenANewSegmentStarts() {
        LogOptions options = new LogOptions(32 << 10, 512, false);
        SegmentedLog log = Logs.open(device, options, new SplittableRandom(1));
        for (int i = 0; i < 40; i++) {
            write(log, append(1, 5L * i + 1, 5L * i + 5, 1));
            log.force();
        }
        write(log, compact(1, 200, 1));
        log.force();
        assertEquals(0, log.stats().segmentsGone());
        write(log, append(1, 201, 300, 1));
        assertTrue(log.stats().segmentsGone() > 0);
        SegmentedLog again = Logs.open(device, options, new SplittableRandom(2));
        assertTrue(model.heldBy(again));
    }
}
