package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.log.CrashDevice.Op;
import io.muster.raft.InvariantViolation;
import io.muster.raft.Write;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that any disk error stops the log, except a lack of space. */
final class LogFailureTest {
    private static final String SEGMENT = "log/0000000000000001.seg";

    private final CrashDevice device = new CrashDevice();

    private void fail(Op failing, String name) {
        device.failWith((op, file) -> {
            if (op == failing && file.startsWith(name)) {
                throw CrashDevice.refusal("the disk refuses " + op);
            }
        });
    }

    private void clearFault() {
        device.failWith((op, name) -> {});
    }

    private static Write append(long from, long to) {
        return new Write.Append(1, from, Logs.entries(from, to, 1, 100));
    }

    private static void isPoisoned(SegmentedLog log, LogFailedException first) {
        assertSame(first, assertThrows(LogFailedException.class, () -> log.write(List.of(append(9, 9)))));
        assertSame(first, assertThrows(LogFailedException.class, log::force));
        assertSame(first, assertThrows(LogFailedException.class, log::mark));
        assertSame(first, assertThrows(LogFailedException.class, log::prepare));
        assertSame(first, assertThrows(LogFailedException.class, () -> log.read(1, 1, 1, 1)));
        assertSame(first, assertThrows(LogFailedException.class, () -> log.restored(1)));
    }

    @Test
    @Tag("MU62")
    void aFailedFsyncIsNeverRetried() {
        SegmentedLog log = Logs.open(device);
        log.write(List.of(append(1, 2)));
        log.force();
        log.write(List.of(append(3, 4)));
        device.forgetOnFailedForce(true);
        fail(Op.FORCE, SEGMENT);
        LogFailedException first = assertThrows(LogFailedException.class, log::force);
        assertEquals(SEGMENT, first.file());
        assertEquals(SegmentHeader.BYTES + 1024 + 1024, first.offset());
        clearFault();
        device.trace.clear();
        isPoisoned(log, first);
        log.close();
        assertEquals(List.of(), device.trace, "nothing is written, forced or noted after the failure");

        // the page cache still shows what the disk lacks; recovery writes it anew
        SegmentedLog again = Logs.open(device);
        assertEquals(Logs.entries(1, 4, 1, 100), again.read(1, 1, 9, 10_000));
        device.restart(new SplittableRandom(1), 0);
        SegmentedLog afterPowerLoss = Logs.open(device);
        assertEquals(Logs.entries(1, 4, 1, 100), afterPowerLoss.read(1, 1, 9, 10_000));
    }

    @Test
    void aFailedWriteStopsTheLog() {
        SegmentedLog log = Logs.open(device);
        fail(Op.WRITE, SEGMENT);
        LogFailedException first = assertThrows(LogFailedException.class, () -> log.write(List.of(append(1, 2))));
        assertEquals(SEGMENT, first.file());
        clearFault();
        isPoisoned(log, first);
    }

    @Test
    void segmentPreallocationOnAFullDiskLosesNoDataAndCanBeRetried() {
        SegmentedLog log = Logs.open(device);
        fail(Op.CREATE, "log/");
        assertThrows(UncheckedIOException.class, log::prepare);
        log.write(List.of(append(1, 2)));
        log.force();
        fail(Op.WRITE, "log/0000000000000002-");
        assertThrows(UncheckedIOException.class, log::prepare);
        assertEquals(List.of("0000000000000001.seg"), device.list("log"), "the space is given back");
        clearFault();
        log.prepare();
        assertEquals(2, device.list("log").size());
    }

    /** A power loss may drop the operations on an earlier file of that name, and keep a later rename. */
    @Test
    void temporarySegmentNamesAreNeverReused() {
        SegmentedLog log = Logs.open(device);
        fail(Op.WRITE, "log/0000000000000002-");
        assertThrows(UncheckedIOException.class, log::prepare);
        assertThrows(UncheckedIOException.class, log::prepare);
        clearFault();
        log.prepare();
        List<String> created = device.trace.stream()
                .filter(event -> event.startsWith("CREATE log/0000000000000002-"))
                .toList();
        assertEquals(3, created.size());
        assertEquals(3, created.stream().distinct().count(), created::toString);
    }

    /** Makes the disk full after the given number of new files. */
    private void room(AtomicInteger files) {
        device.failWith((op, name) -> {
            if (op == Op.CREATE && name.startsWith("log/") && files.getAndDecrement() <= 0) {
                throw new NoSpaceException("/data/" + name + ": no room", new IOException("no space left"));
            }
        });
    }

    @Test
    void aWriteRefusedByAFullDiskSucceedsOnceSpaceIsFreed() {
        SegmentedLog log = Logs.open(device);
        AtomicInteger room = new AtomicInteger();
        room(room);
        AtomicInteger next = new AtomicInteger();
        LogFullException full = assertThrows(LogFullException.class, () -> {
            while (next.incrementAndGet() < 1000) {
                log.write(List.of(append(next.get(), next.get())));
                log.force();
            }
        });
        int last = next.get();
        assertTrue(last > 45, "the first segment takes more than " + last);
        String message = String.valueOf(full.getMessage());
        assertTrue(message.matches("/data/log/0000000000000002-[0-9a-f]{16}\\.tmp: no room"), message);
        assertThrows(LogFullException.class, () -> log.write(List.of(append(last, last))));
        assertEquals(last - 1, log.read(1, 1, last, Long.MAX_VALUE).size(), "what is there can be read");

        // Recovery needs a new segment, so it reports the full disk and changes nothing.
        LogFailedException early = assertThrows(LogFailedException.class, () -> Logs.open(device));
        assertTrue(early.full());
        room.set(1);
        log.write(List.of(append(last, last)));
        log.force();
        log.close();
        assertEquals(last, Logs.open(device).restored(1).terms().lastIndex());
    }

    /** Otherwise its snapshots would be deleted, and after a crash its log would depend on a missing snapshot. */
    @Test
    void removingAGroupOnAFullDiskThrowsAndKeepsItsEntriesUntilARetrySucceeds() {
        SegmentedLog log = Logs.open(device);
        AtomicInteger room = new AtomicInteger();
        room(room);
        for (int group = 2; group <= 9; group++) {
            log.write(List.of(new Write.Append(group, 1, Logs.entries(1, 3, 1, 10))));
        }
        AtomicInteger term = new AtomicInteger();
        assertThrows(LogFullException.class, () -> {
            while (term.incrementAndGet() < 1000) {
                log.write(List.of(Logs.vote(1, term.get(), term.get(), 7)));
                log.force();
            }
        });
        AtomicInteger next = new AtomicInteger(1);
        assertThrows(LogFullException.class, () -> {
            while (next.incrementAndGet() < 9) {
                log.forget(next.get());
            }
        });
        int kept = next.get();
        assertTrue(log.groups().contains(kept));
        assertEquals(3, log.read(kept, 1, 3, Long.MAX_VALUE).size());
        room.set(1);
        log.forget(kept);
        log.force();
        clearFault();
        assertEquals(log.groups(), Logs.open(device).groups());
        assertFalse(log.groups().contains(kept));
    }

    @Test
    void aWriteThatSpansSegmentsResumesAfterDiskSpaceIsFreed() {
        SegmentedLog log = Logs.open(device);
        AtomicInteger room = new AtomicInteger();
        room(room);
        List<Write> unit = List.of(append(1, 1000), Logs.vote(1, 2, 7, 7));
        int waits = 0;
        boolean written = false;
        while (!written) {
            try {
                log.write(unit);
                written = true;
            } catch (LogFullException e) {
                waits++;
                room.set(1);
            }
        }
        log.force();
        assertTrue(waits > 1, waits + " times the disk was full");
        assertEquals(Logs.entries(1, 1000, 1, 100), log.read(1, 1, 1000, Long.MAX_VALUE));
        clearFault();
        SegmentedLog again = Logs.open(device);
        assertEquals(Logs.entries(1, 1000, 1, 100), again.read(1, 1, 1000, Long.MAX_VALUE));
        assertEquals(7, again.restored(1).hardState().term());
    }

    @Test
    void aFailedFsyncOfANewSegmentStopsTheLog() {
        SegmentedLog log = Logs.open(device);
        fail(Op.FORCE, "log/0000000000000002-");
        LogFailedException first = assertThrows(LogFailedException.class, log::prepare);
        clearFault();
        isPoisoned(log, first);
    }

    @Test
    @Tag("MU66")
    void aFailedDirectoryFsyncStopsTheLog() {
        SegmentedLog log = Logs.open(device);
        fail(Op.FORCE_DIRECTORY, "log");
        LogFailedException first = assertThrows(LogFailedException.class, log::prepare);
        clearFault();
        isPoisoned(log, first);
    }

    @Test
    void aReadOfACorruptEntryReportsItsFileOffsetAndStopsTheLog() {
        SegmentedLog log = Logs.open(device);
        log.write(List.of(append(1, 2)));
        log.force();
        device.bytes(SEGMENT)[SegmentHeader.BYTES + 1024 + Batch.HEADER + 132 + 40] ^= 1;
        assertEquals(Logs.entries(1, 1, 1, 100), log.read(1, 1, 1, 1000));
        LogFailedException first = assertThrows(LogFailedException.class, () -> log.read(1, 1, 2, 1000));
        assertEquals(SEGMENT, first.file());
        assertEquals(SegmentHeader.BYTES + 1024 + Batch.HEADER + 132, first.offset());
        isPoisoned(log, first);
    }

    @Test
    void anAppendWithAnIndexGapThrowsAndMakesLaterCallsFail() {
        SegmentedLog log = Logs.open(device);
        assertThrows(InvariantViolation.class, () -> log.write(List.of(append(1, 1), append(5, 5))));
        isPoisoned(log, assertThrows(LogFailedException.class, log::force));
    }

    @Test
    void anEntryThatIsTooLargeIsRefusedBeforeAnythingIsWritten() {
        SegmentedLog log = Logs.open(device);
        int max = Logs.SMALL.payloadBytesMax();
        Write tooLarge = new Write.Append(1, 2, Logs.entries(2, 2, 1, max + 1));
        assertThrows(IllegalArgumentException.class, () -> log.write(List.of(append(1, 1), tooLarge)));
        log.write(List.of(append(1, 1), new Write.Append(1, 2, Logs.entries(2, 9, 1, max))));
        log.force();
        assertEquals(Logs.entries(2, 9, 1, max), log.read(1, 2, 9, Long.MAX_VALUE));
    }

    @Test
    void writingToMoreGroupsThanTheLogSupportsIsRejected() {
        SegmentedLog log = Logs.open(device);
        int max = Logs.SMALL.groupsMax();
        for (int group = 1; group <= max; group++) {
            log.write(List.of(Logs.vote(group, 1, 1, 1)));
        }
        assertThrows(IllegalArgumentException.class, () -> log.write(List.of(Logs.vote(max + 1, 1, 1, 1))));
        Write large = new Write.Append(1, 2, Logs.entries(1, 9, 1, Logs.SMALL.payloadBytesMax()));
        log.write(List.of(large));
        log.close();
        SegmentedLog again = Logs.open(device);
        assertEquals(1, again.restored(max).hardState().term());
        assertEquals(9, again.restored(1).terms().lastIndex());
    }

    @Test
    void closingAFailedLogDoesNotRecordACleanShutdown() {
        SegmentedLog log = Logs.open(device);
        fail(Op.WRITE, SEGMENT);
        assertThrows(LogFailedException.class, () -> log.write(List.of(append(1, 2))));
        clearFault();
        log.close();
        IdentityFile identity = IdentityFile.openOrCreate(device, Logs.OWNER, 512, new SplittableRandom(1), Logs.CLOCK);
        assertFalse(identity.identity().cleanStop());
    }
}
