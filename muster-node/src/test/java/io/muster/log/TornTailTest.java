package io.muster.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.muster.raft.Write;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Corrupts the end of a log of four batches at every byte. Nothing proves the last batch durable, so the log must open
 * whatever happens to it. Damage to an earlier batch must prevent the start.
 */
@Tag("slow")
final class TornTailTest {
    private static final String SEGMENT = "log/0000000000000001.seg";

    private final CrashDevice device = new CrashDevice();
    private final List<LogModel> models = new ArrayList<>();
    private final List<Integer> ends = new ArrayList<>();

    @BeforeEach
    void fourUnits() {
        SegmentedLog log = Logs.open(device);
        LogModel model = new LogModel();
        remember(model, log);
        for (int i = 0; i < 4; i++) {
            long last = 3L * i;
            List<Write> unit = List.of(
                    new Write.Append(1, i, Logs.entries(last + 1, last + 3, 1 + i, 190 - i)),
                    Logs.vote(2, i, 1 + i, 7));
            log.write(unit);
            log.force();
            remember(model.apply(unit), log);
        }
        // no close: the process was killed
    }

    private void remember(LogModel model, SegmentedLog log) {
        models.add(new LogModel(model));
        ends.add(SegmentHeader.BYTES + 1024 + (int) log.stats().bytes());
    }

    private int start(int unit) {
        return ends.get(unit - 1);
    }

    private static int payloadEnd(byte[] bytes, int batch) {
        return batch + Batch.HEADER + java.nio.ByteBuffer.wrap(bytes).getInt(batch + 44);
    }

    private void opensWith(int units, byte[] corrupted, String how) {
        CrashDevice disk = device.copy();
        disk.replace(SEGMENT, corrupted);
        try (SegmentedLog log = Logs.open(disk)) {
            assertTrue(models.get(units).heldBy(log), how);
            // The recovered log must accept writes.
            log.write(List.of(Logs.vote(3, 1, 9, 9)));
            log.force();
        }
        try (SegmentedLog log = Logs.open(disk)) {
            assertEquals(9, log.restored(3).hardState().term(), how);
            assertEquals(
                    models.get(units).of(1).entries().size(),
                    log.restored(1).terms().lastIndex(),
                    how);
        }
    }

    private void isDamaged(byte[] corrupted, int batch, String how) {
        CrashDevice disk = device.copy();
        disk.replace(SEGMENT, corrupted);
        LogDamagedException damage = assertThrows(LogDamagedException.class, () -> Logs.open(disk), how);
        assertEquals(SEGMENT, damage.file(), how);
        assertEquals(batch + 2, damage.expectedBatch(), how);
        assertTrue(damage.offset() >= start(batch) && damage.offset() < ends.get(batch), how);
        assertTrue(Arrays.equals(corrupted, disk.bytes(SEGMENT)), "nothing may be changed: " + how);
    }

    @Test
    void anUndamagedLogRecoversAllBatches() {
        opensWith(4, device.bytes(SEGMENT), "as it was");
    }

    @Test
    void openingTheLogFailsIfASegmentFileWasShortened() {
        byte[] whole = device.bytes(SEGMENT);
        for (int cut = start(2); cut <= ends.get(4); cut++) {
            CrashDevice disk = device.copy();
            disk.replace(SEGMENT, Arrays.copyOf(whole, cut));
            LogDamagedException damage = assertThrows(LogDamagedException.class, () -> Logs.open(disk));
            assertEquals(SEGMENT, damage.file());
            assertEquals(cut, damage.offset());
            assertEquals(cut, disk.bytes(SEGMENT).length, "nothing may be changed");
        }
    }

    @Test
    @Tag("deep")
    void recoveryKeepsTheIntactBatchesWhenTheEndOfTheLogIsZeroed() {
        byte[] whole = device.bytes(SEGMENT);
        for (int cut = start(2); cut <= ends.get(4); cut++) {
            byte[] corrupted = whole.clone();
            Arrays.fill(corrupted, cut, corrupted.length, (byte) 0);
            // The original bytes may have been zeros too.
            int kept = unitsBefore(whole, cut);
            while (kept < 4 && Arrays.equals(whole, 0, ends.get(kept + 1), corrupted, 0, ends.get(kept + 1))) {
                kept++;
            }
            opensWith(kept, corrupted, "zeros from " + cut);
        }
    }

    private int unitsBefore(byte[] whole, int cut) {
        int units = 0;
        while (units < 4 && payloadEnd(whole, start(units + 1)) <= cut) {
            units++;
        }
        return units;
    }

    @Test
    @Tag("MU63")
    void recoveryDiscardsTheLastBatchIfOneOfItsBitsIsFlipped() {
        byte[] whole = device.bytes(SEGMENT);
        int from = start(4);
        int end = payloadEnd(whole, from);
        for (int at = from; at < end; at++) {
            byte[] corrupted = whole.clone();
            // every bit of the header and of the last record, one bit of every other byte
            int step = at < from + Batch.HEADER || at >= end - LocalRecord.HARDSTATE_BYTES ? 1 : 8;
            for (int bit = 0; bit < 8; bit += step) {
                corrupted[at] = (byte) (whole[at] ^ 1 << bit);
                opensWith(3, corrupted, "bit " + bit + " at " + at);
            }
        }
    }

    @Test
    void recoveryDiscardsTheLastBatchIfItEndsInGarbage() {
        byte[] whole = device.bytes(SEGMENT);
        for (int at = start(4); at < payloadEnd(whole, start(4)); at += 7) {
            byte[] corrupted = whole.clone();
            for (int i = at; i < ends.get(4) + 2000; i++) {
                corrupted[i] = (byte) (i * 31 + at);
            }
            opensWith(3, corrupted, "garbage from " + at);
        }
    }

    @Test
    @Tag("MU64")
    void openingTheLogFailsIfAByteIsCorruptInABatchOtherThanTheLast() {
        byte[] whole = device.bytes(SEGMENT);
        for (int unit = 1; unit <= 3; unit++) {
            for (int at = start(unit); at < payloadEnd(whole, start(unit)); at++) {
                byte[] corrupted = whole.clone();
                corrupted[at] ^= (byte) 0x10;
                isDamaged(corrupted, unit, "byte " + at);
            }
        }
    }

    @Test
    void aMissingBatchBeforeAnIntactOneIsReportedAsDamage() {
        byte[] corrupted = device.bytes(SEGMENT).clone();
        Arrays.fill(corrupted, start(2), ends.get(2), (byte) 0);
        isDamaged(corrupted, 2, "lost");
    }

    @Test
    void aBatchWrittenAtTheWrongOffsetIsReportedAsDamage() {
        byte[] corrupted = device.bytes(SEGMENT).clone();
        System.arraycopy(corrupted, start(3), corrupted, start(2), ends.get(3) - start(3));
        isDamaged(corrupted, 2, "misdirected");
    }

    @Test
    void theLogOpensIfOnlyTheFirstCopyOfASegmentHeaderIsCorrupt() {
        byte[] whole = device.bytes(SEGMENT);
        for (int at = 0; at < 128; at++) {
            byte[] corrupted = whole.clone();
            corrupted[at] ^= (byte) 0x20;
            opensWith(4, corrupted, "header byte " + at);
        }
    }

    @Test
    void openingTheLogFailsIfBothCopiesOfItsSegmentHeaderAreCorrupt() {
        byte[] corrupted = device.bytes(SEGMENT).clone();
        corrupted[30]++;
        corrupted[2048 + 31]++;
        CrashDevice disk = device.copy();
        disk.replace(SEGMENT, corrupted);
        assertThrows(LogDamagedException.class, () -> Logs.open(disk));
    }

    @Test
    void openingTheLogFailsIfTheMetadataAtTheStartOfASegmentIsCorrupt() {
        byte[] whole = device.bytes(SEGMENT);
        for (int batch = SegmentHeader.BYTES; batch < start(1); batch += 512) {
            for (int at = batch; at < payloadEnd(whole, batch); at++) {
                byte[] corrupted = whole.clone();
                corrupted[at] ^= (byte) 0x01;
                CrashDevice disk = device.copy();
                disk.replace(SEGMENT, corrupted);
                assertThrows(LogDamagedException.class, () -> Logs.open(disk), "byte " + at);
            }
        }
    }

    @Test
    @Tag("MU65")
    void recoveryIgnoresATrailingBatchThatWasCopiedFromAnotherSegmentFile() {
        // recovery makes a copy under a new salt; then an old batch with the next number appears behind its end
        byte[] old = device.bytes(SEGMENT).clone();
        byte[] torn = old.clone();
        Arrays.fill(torn, start(4), torn.length, (byte) 0);
        device.replace(SEGMENT, torn);
        Logs.open(device);
        String copy = "log/" + device.list("log").getLast();
        byte[] corrupted = device.bytes(copy).clone();
        System.arraycopy(old, start(4), corrupted, start(4), ends.get(4) - start(4));
        device.replace(copy, corrupted);
        SegmentedLog log = Logs.open(device);
        assertTrue(models.get(3).heldBy(log));
    }

    @Test
    @Tag("MU65")
    void aBatchHeaderIsRejectedIfItsRandomSaltBelongsToAnotherSegment() {
        java.nio.ByteBuffer bytes = java.nio.ByteBuffer.wrap(device.bytes(SEGMENT));
        SegmentHeader ours = java.util.Objects.requireNonNull(SegmentHeader.decode(bytes, SEGMENT));
        SegmentHeader other = new SegmentHeader(
                ours.segmentSeq(),
                ours.salt() + 1,
                ours.clusterId(),
                ours.nodeKey(),
                ours.logId(),
                ours.createdAtMillis(),
                ours.blockBytes(),
                ours.segmentBlocks());
        assertTrue(Batch.read(bytes, start(4), ours, start(4)) != null);
        assertTrue(Batch.read(bytes, start(4), other, start(4)) == null);
    }

    @Test
    void aBatchHeaderIsRejectedAtAFileOffsetOtherThanTheOneItRecords() {
        java.nio.ByteBuffer bytes = java.nio.ByteBuffer.wrap(device.bytes(SEGMENT));
        SegmentHeader ours = java.util.Objects.requireNonNull(SegmentHeader.decode(bytes, SEGMENT));
        assertTrue(Batch.read(bytes, start(3), ours, start(3) + 512) == null);
    }

    @Test
    void thePaddingAfterEachBatchIsAllZeros() {
        byte[] bytes = device.bytes(SEGMENT);
        for (int unit = 1; unit <= 4; unit++) {
            for (int at = payloadEnd(bytes, start(unit)); at < ends.get(unit); at++) {
                assertEquals(0, bytes[at], "byte " + at);
            }
        }
    }
}
