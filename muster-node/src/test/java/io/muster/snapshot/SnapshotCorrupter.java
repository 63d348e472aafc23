package io.muster.snapshot;

import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;

/** Recomputes the checksums of a corrupted file, as an attacker could. */
final class SnapshotCorrupter {
    private static final int FIXED = 64;

    private SnapshotCorrupter() {}

    /** Recomputes all checksums except that of the whole content. */
    static void reseal(byte[] file) {
        int end = file.length - SnapshotHeader.TRAILER;
        if (end < FIXED) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(file);
        int members = Math.clamp(bytes.getInt(56), 0, end - FIXED);
        bytes.putInt(60, RecordFormat.crc(bytes, FIXED, members));
        bytes.putInt(8, RecordFormat.crc(bytes, 12, FIXED - 12));
        int seal = bytes.getInt(8);
        long chunk = Math.max(1, bytes.getInt(36));
        long at = (long) FIXED + members;
        for (int number = 0; at + SnapshotHeader.SUM < end; number++) {
            int from = (int) at + SnapshotHeader.SUM;
            int length = (int) Math.min(chunk, end - from);
            bytes.putInt((int) at, SnapshotHeader.sum(seal, number, file, from, length));
            at += SnapshotHeader.SUM + chunk;
        }
        bytes.putInt(end + 8, SnapshotHeader.trailerSum(seal, bytes.slice(end, SnapshotHeader.TRAILER)));
    }
}
