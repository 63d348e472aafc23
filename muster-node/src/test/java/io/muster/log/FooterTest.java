package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.HardState;
import io.muster.raft.Restored;
import io.muster.raft.Write;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests footers, which let startup skip segments, and the detection of damage in skipped segments. */
@Tag("slow")
final class FooterTest {
    private static final int ENTRIES = 300;
    private static final int FORGOTTEN = 5;
    private static final int LIMIT = SegmentHeader.limit(32 << 10);

    private final CrashDevice device = new CrashDevice();

    /** Returns a log of about ten segments, mostly committed and sealed. */
    private SegmentedLog sealedLog() {
        SegmentedLog log = Logs.open(device);
        for (int i = 1; i <= ENTRIES; i++) {
            log.write(List.of(
                    new Write.Append(1, i, Logs.entries(i, i, 1, 700)),
                    new Write.SaveHardState(1, i, new HardState(1, 3, i - 1))));
            log.force();
            log.prepare();
        }
        return log;
    }

    private List<String> segments() {
        return device.list("log").stream().map(name -> "log/" + name).toList();
    }

    private static SegmentHeader header(CrashDevice disk, String name) {
        SegmentHeader header = SegmentHeader.decode(ByteBuffer.wrap(disk.bytes(name)), name);
        assertNotNull(header);
        return header;
    }

    private static boolean hasFooter(CrashDevice disk, String name) {
        return Footer.startsAt(ByteBuffer.wrap(disk.bytes(name)), LIMIT, header(disk, name));
    }

    private static void flip(CrashDevice disk, String name, int at) {
        byte[] bytes = disk.bytes(name).clone();
        bytes[at] ^= 1;
        disk.replace(name, bytes);
    }

    private static CrashDevice withoutFooters(CrashDevice disk) {
        CrashDevice copy = disk.copy();
        for (String name : copy.list("log")) {
            byte[] bytes = copy.bytes("log/" + name).clone();
            Arrays.fill(bytes, LIMIT, bytes.length, (byte) 0);
            copy.replace("log/" + name, bytes);
        }
        return copy;
    }

    @Test
    void theFooterOfAFinishedSegmentIsWrittenOnlyOnce() {
        SegmentedLog log = Logs.open(device);
        log.write(List.of(new Write.Append(1, 1, Logs.entries(1, 30, 1, 700))));
        log.prepare();
        log.write(List.of(new Write.Append(1, 2, Logs.entries(31, 60, 1, 700))));
        log.force();
        log.prepare();
        device.trace.clear();
        log.prepare();
        assertEquals(List.of(), device.trace, "once is enough");
        assertTrue(hasFooter(device, segments().getFirst()));
        assertFalse(hasFooter(device, segments().get(1)), "the active segment");
    }

    @Test
    void aLargeSegmentIsVerifiedIncrementallyAfterARestart() {
        LogOptions large = new LogOptions(Sealer.SLICE + (4 << 20), 512, true);
        SegmentedLog log = Logs.open(device, large, new SplittableRandom(1));
        log.write(List.of(new Write.Append(1, 1, Logs.entries(1, 25, 1, 1 << 20))));
        log.close();
        String name = segments().getFirst();
        SegmentHeader header = header(device, name);
        SegmentedLog next = Logs.open(device, large, new SplittableRandom(2));
        next.prepare();
        assertFalse(Footer.startsAt(ByteBuffer.wrap(device.bytes(name)), header.limit(), header));
        next.prepare();
        assertTrue(Footer.startsAt(ByteBuffer.wrap(device.bytes(name)), header.limit(), header));
    }

    /** A change of these bytes needs a new footer version, or startup would reject the footers of earlier builds. */
    @Test
    void theFooterBytesAreStableAcrossReleases() {
        sealedLog();
        ByteBuffer file = ByteBuffer.wrap(device.bytes(segments().get(3)));
        int length = file.getInt(LIMIT + 40);
        assertEquals(1, file.getInt(LIMIT + 48), "version");
        // Skip the fields that identify the segment.
        assertEquals(-2007796431, RecordFormat.crc(file, LIMIT + 40, length - 40));
    }

    /** Corruption is the only way to observe that a segment was not read. */
    @Test
    void theBackgroundCheckFindsDamageInASegmentThatStartupDidNotRead() {
        sealedLog();
        String name = segments().get(2);
        assertTrue(hasFooter(device, name));
        flip(device, name, 20_000);
        SegmentedLog log = Logs.open(device);
        assertEquals(ENTRIES, log.restored(1).terms().lastIndex());

        LogDamagedException found = assertThrows(LogDamagedException.class, () -> Logs.readAll(log, device));
        assertEquals(name, found.file());
        assertTrue(found.offset() > 19_000 && found.offset() <= 20_000, found::toString);
        Logs.readAll(log, device); // The damage is reported once, and the log stays writable.
        log.write(List.of(new Write.Append(1, 1, Logs.entries(ENTRIES + 1, ENTRIES + 1, 1, 700))));
        log.force();

        device.restart(new SplittableRandom(1), 0);
        assertEquals(
                name,
                assertThrows(LogDamagedException.class, () -> Logs.open(device)).file());
    }

    @Test
    void theLogRefusesToReopenAfterAReadHasFoundADamagedSegment() {
        sealedLog();
        String name = segments().get(2);
        flip(device, name, 20_000);
        SegmentedLog log = Logs.open(device);
        LogFailedException failure =
                assertThrows(LogFailedException.class, () -> log.read(1, 1, ENTRIES, Long.MAX_VALUE));
        assertEquals(name, failure.file());
        assertThrows(LogFailedException.class, log::force);
        device.restart(new SplittableRandom(1), 0);
        assertEquals(
                name,
                assertThrows(LogDamagedException.class, () -> Logs.open(device)).file());
    }

    /** A leader may count these entries towards a quorum, so the node must verify them before it reports them. */
    @Test
    @Tag("S7")
    void startupVerifiesASegmentWithUncommittedEntriesInsteadOfTrustingItsFooter() {
        SegmentedLog log = Logs.open(device);
        log.write(List.of(
                new Write.Append(2, 1, Logs.entries(1, 2, 1, 700)),
                new Write.SaveHardState(2, 2, new HardState(1, 0, 1))));
        log.close();
        sealedLog();
        assertTrue(hasFooter(device, segments().getFirst()));
        flip(device, segments().getFirst(), 20_000);
        assertThrows(LogDamagedException.class, () -> Logs.open(device));
    }

    @Test
    @Tag("deep")
    void aDamagedOrMisplacedFooterIsIgnored() {
        sealedLog();
        String name = segments().get(3);
        int length = ByteBuffer.wrap(device.bytes(name)).getInt(LIMIT + 40);
        for (int at = 0; at < length; at++) {
            CrashDevice disk = device.copy();
            flip(disk, name, LIMIT + at);
            noneIsFound(disk, name);
        }
        CrashDevice misdirected = device.copy();
        byte[] bytes = misdirected.bytes(name).clone();
        System.arraycopy(misdirected.bytes(segments().get(4)), LIMIT, bytes, LIMIT, bytes.length - LIMIT);
        misdirected.replace(name, bytes);
        noneIsFound(misdirected, name);
    }

    private static void noneIsFound(CrashDevice disk, String name) {
        SegmentedLog log = Logs.openAndReadAll(() -> Logs.open(disk), disk);
        assertEquals(Logs.entries(1, ENTRIES, 1, 700), log.read(1, 1, ENTRIES, Long.MAX_VALUE));
        assertTrue(hasFooter(disk, name), "it gets another one");
    }

    /** The checksum is valid, as it would be after a bug in the writer. */
    @Test
    void aFooterWithAWrongEntryPositionMakesTheLogUnusableUntilRestart() {
        sealedLog();
        String name = segments().get(3);
        byte[] bytes = device.bytes(name).clone();
        ByteBuffer file = ByteBuffer.wrap(bytes);
        int length = file.getInt(LIMIT + 40);
        int place = LIMIT + Footer.HEADER + 28;
        file.putInt(place, file.getInt(place) + 1);
        file.putInt(LIMIT + 4, RecordFormat.crc(file, LIMIT + 8, length - 8));
        device.replace(name, bytes);
        List<LogCheck.Finding> findings = new LogCheck(device.copy()).run();
        assertEquals(List.of(LogCheck.Meaning.LOST), meanings(findings));
        assertEquals(LIMIT, findings.getFirst().offset());

        SegmentedLog log = Logs.open(device);
        LogFailedException failure = assertThrows(LogFailedException.class, () -> Logs.readAll(log, device));
        assertEquals(name, failure.file());
        assertEquals(failure, assertThrows(LogFailedException.class, log::force));
        device.restart(new SplittableRandom(1), 0);
        SegmentedLog next = Logs.openAndReadAll(() -> Logs.open(device), device);
        assertEquals(Logs.entries(1, ENTRIES, 1, 700), next.read(1, 1, ENTRIES, Long.MAX_VALUE));
    }

    private static List<LogCheck.Meaning> meanings(List<LogCheck.Finding> findings) {
        return findings.stream().map(LogCheck.Finding::meaning).toList();
    }

    @Test
    void aDamagedFooterIsReportedAsHarmless() {
        sealedLog().close();
        String name = segments().get(3);
        assertEquals(List.of(), new LogCheck(device).run());
        flip(device, name, LIMIT + 50);
        List<LogCheck.Finding> findings = new LogCheck(device).run();
        assertEquals(List.of(LogCheck.Meaning.HARMLESS), meanings(findings));
        assertEquals(name, findings.getFirst().file());
        assertEquals(LIMIT, findings.getFirst().offset());
    }

    /** Crashes while footers are written, used and removed, with and without the loss of unsynced data. */
    @Test
    void aCrashAtAnyDiskOperationLosesNoAcknowledgedEntry() {
        int trusted = 0;
        boolean crashed = true;
        for (int at = 1; crashed; at++) {
            CrashDevice disk = new CrashDevice();
            int[] acknowledged = {0};
            disk.crashAfter(at);
            crashed = crashes(() -> run(disk, acknowledged, 40));
            disk.restart(new SplittableRandom(at), at % 9);
            disk.crashAfter(1 + at % 23);
            crashes(() -> run(disk, acknowledged, 0));
            disk.restart(new SplittableRandom(at), at % 9);
            trusted += (int) disk.list("log").stream()
                    .filter(name -> name.endsWith(".seg") && hasFooter(disk, "log/" + name))
                    .count();
            SegmentedLog log = Logs.openAndReadAll(() -> Logs.open(disk), disk);
            long last = log.restored(1).terms().lastIndex();
            assertTrue(last >= acknowledged[0], "crash at " + at + ": " + last + " of " + acknowledged[0]);
            assertEquals(Logs.entries(1, last, 1, 1500), log.read(1, 1, last, Long.MAX_VALUE));
        }
        assertTrue(trusted > 50, "only " + trusted);
    }

    private static boolean crashes(Runnable operations) {
        try {
            operations.run();
            return false;
        } catch (CrashDevice.Crash e) {
            return true;
        }
    }

    private static void run(CrashDevice disk, int[] acknowledged, int units) {
        SegmentedLog log = Logs.open(disk);
        for (int i = 1; i <= units; i++) {
            log.write(List.of(
                    new Write.Append(1, i, Logs.entries(i, i, 1, 1500)),
                    new Write.SaveHardState(1, i, new HardState(1, 3, i - 1))));
            log.force();
            acknowledged[0] = i;
            log.prepare();
        }
        Logs.readAll(log, disk);
    }

    @Test
    void aFooterIsIgnoredIfItMisstatesWhereItsSegmentEnds() {
        sealedLog();
        String name = segments().get(3);
        Segment segment = new Segment(name, header(device, name));
        SegmentLink next = linkOf(segments().get(4));
        assertNotNull(footerOf(segment, next));
        assertEquals(null, footerOf(segment, ending(next, 1, 0, 0)));
        assertEquals(null, footerOf(segment, ending(next, 0, 1, 0)));
        assertEquals(null, footerOf(segment, ending(next, 0, 0, 1)));
    }

    private static SegmentLink ending(SegmentLink link, int batches, int blocks, int crc) {
        return new SegmentLink(
                link.segmentSeq(),
                link.prevSegmentSeq(),
                link.prevLastBatchSeq() + batches,
                link.prevEndBlock() + blocks,
                link.prevLastHeaderCrc() + crc,
                link.oldestSegment(),
                link.reason(),
                link.carriedRecords());
    }

    /** The file keeps its old bytes, but its header describes a new segment with a new salt. */
    @Test
    void aReusedSegmentFileIgnoresTheFooterLeftByItsPreviousUse() {
        sealedLog();
        String name = segments().get(3);
        Segment segment = new Segment(name, header(device, name));
        SegmentLink next = linkOf(segments().get(4));
        assertNotNull(footerOf(segment, next));
        SegmentHeader old = segment.header();
        SegmentHeader fresh = new SegmentHeader(
                old.segmentSeq(),
                old.salt() + 1,
                old.clusterId(),
                old.nodeKey(),
                old.logId(),
                0,
                old.blockBytes(),
                old.segmentBlocks());
        assertEquals(null, footerOf(new Segment(name, fresh), next));
    }

    private SegmentLink linkOf(String name) {
        Window window = new Window(device.open(name), 4096);
        SegmentScan.Linked linked = SegmentScan.linkOf(new Segment(name, header(device, name)), window);
        assertNotNull(linked);
        return linked.link();
    }

    private @Nullable Footer footerOf(Segment segment, SegmentLink next) {
        return Footer.read(segment, next, new Window(device.open(segment.name()), 4096));
    }

    /** The histories have truncations, compactions, and several groups and terms. */
    @Test
    void recoveryGivesTheSameLogWithAndWithoutFooters() {
        int footers = 0;
        for (int seed = 0; seed < 60; seed++) {
            CrashDevice disk = new CrashDevice();
            LogModel model = randomHistory(disk, new SplittableRandom(seed));
            SegmentedLog plain = Logs.open(withoutFooters(disk));
            footers += (int) disk.list("log").stream()
                    .filter(name -> hasFooter(disk, "log/" + name))
                    .count();
            SegmentedLog quick = Logs.open(disk);
            assertTrue(model.heldBy(quick), "seed " + seed);
            assertTrue(model.heldBy(plain), "seed " + seed);
            assertEquals(plain.groups(), quick.groups());
            assertFalse(quick.groups().contains(FORGOTTEN), "seed " + seed);
            for (int group : plain.groups()) {
                Restored expected = plain.restored(group);
                for (long index = expected.terms().base().index() + 1;
                        index <= expected.terms().lastIndex();
                        index += 7) {
                    assertEquals(plain.read(group, index, index, 0), quick.read(group, index, index, 0));
                }
            }
        }
        assertTrue(footers > 200, "only " + footers);
    }

    private static LogModel randomHistory(CrashDevice disk, SplittableRandom random) {
        LogModel model = new LogModel();
        SegmentedLog log = Logs.open(disk);
        for (int i = 1; i <= 250; i++) {
            int group = 1 + random.nextInt(3);
            LogModel.State state = model.of(group);
            long last = state.last();
            long settled = Math.max(state.hardState().commit(), state.base().index());
            List<Write> unit = new ArrayList<>();
            switch (random.nextInt(12)) {
                case 0 -> {
                    long from = Math.min(last, settled + 1 + random.nextInt(4));
                    if (from > settled) {
                        unit.add(new Write.TruncateSuffix(group, i, from, i));
                    }
                }
                case 1 -> {
                    if (settled > state.base().index() + 60) {
                        unit.add(new Write.CompactPrefix(
                                group,
                                i,
                                state.entries()
                                        .get((int) (settled - state.base().index()) / 2)
                                        .id()));
                    }
                }
                case 2, 3 ->
                    unit.add(new Write.SaveHardState(group, i, new HardState(i, 1, Math.max(settled, last - 3))));
                default -> {
                    int bytes = random.nextInt(5) == 0 ? 2000 : random.nextInt(300);
                    unit.add(
                            new Write.Append(group, i, Logs.entries(last + 1, last + 1 + random.nextInt(8), i, bytes)));
                }
            }
            log.write(unit);
            if (i == 20) {
                log.write(List.of(new Write.Append(FORGOTTEN, 1, Logs.entries(1, 9, 1, 300))));
            } else if (i == 150) {
                log.forget(FORGOTTEN);
            }
            log.force();
            log.prepare();
            model.apply(unit);
        }
        // Commit all entries, so that startup need not read their segments.
        for (int group = 1; group <= 3; group++) {
            List<Write> unit = List.of(new Write.SaveHardState(
                    group, 999, new HardState(999, 1, model.of(group).last())));
            log.write(unit);
            model.apply(unit);
        }
        List<Write> filler = List.of(new Write.Append(4, 1, Logs.entries(1, 40, 1, 700)));
        log.write(filler);
        log.force();
        log.prepare();
        model.apply(filler);
        return model;
    }
}
