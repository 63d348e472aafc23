package io.muster.log;

import io.muster.fuzz.Bytes;
import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts a data directory as a fuzzer's input directs. Each edit has one byte each for its kind, the file, the block
 * and the offset, followed by its arguments.
 */
final class LogCorrupter {
    private static final int BLOCK = 512;

    /** The kinds of file corruption. */
    enum Edit {
        /** Bytes are replaced. */
        WRITE,
        /** A bit flips. */
        FLIP,
        /** Blocks become zeros. */
        ZERO,
        /** Blocks are copied to another offset. */
        COPY,
        /** The file is truncated. */
        CUT,
        /** The file is deleted. */
        LOSE,
        /** The file is copied to another name. */
        DUPLICATE,
        /** The checksums of a footer, or of a batch and all later ones, are recomputed to hide other edits. */
        RESEAL,
        /** The checksums of the file header are recomputed to hide other edits. */
        RESEAL_HEADER;

        /** Returns the number in stored inputs. Add new edits at the end, so that it stays the same. */
        int code() {
            return EDITS.indexOf(this);
        }
    }

    private static final List<Edit> EDITS = List.of(Edit.values());

    private final ImageDevice device;
    private boolean forged;

    LogCorrupter(ImageDevice device) {
        this.device = device;
    }

    ImageDevice device() {
        return device;
    }

    /** Returns whether any checksum was recomputed. */
    boolean forged() {
        return forged;
    }

    void edit(Bytes input) {
        Edit edit = EDITS.get(input.u8() % EDITS.size());
        List<String> names = List.copyOf(device.files.keySet());
        int file = input.u8();
        int at = input.u8() % 128 * BLOCK + 2 * input.u8();
        if (names.isEmpty()) {
            return;
        }
        String name = names.get(file % names.size());
        byte[] bytes = device.files.getOrDefault(name, new byte[0]);
        switch (edit) {
            case WRITE -> write(bytes, at, input.take(input.u8()));
            case FLIP -> flip(bytes, at, input.u8());
            case ZERO -> write(bytes, at, new byte[input.u8() * BLOCK]);
            case COPY -> copy(bytes, at, input.u8() * BLOCK, input.u8() * BLOCK);
            case CUT -> device.files.put(name, Arrays.copyOf(bytes, Math.min(at, bytes.length)));
            case LOSE -> device.files.remove(name);
            case DUPLICATE -> device.files.putIfAbsent(SegmentFiles.nameOf(input.u8()), bytes.clone());
            case RESEAL -> reseal(bytes, at / BLOCK * BLOCK, name);
            case RESEAL_HEADER -> resealHeader(bytes, name);
        }
    }

    private static void write(byte[] bytes, int at, byte[] content) {
        int from = Math.min(at, bytes.length);
        System.arraycopy(content, 0, bytes, from, Math.min(content.length, bytes.length - from));
    }

    private static void flip(byte[] bytes, int at, int bit) {
        int place = at + bit / 8;
        if (place < bytes.length) {
            bytes[place] ^= (byte) (1 << bit % 8);
        }
    }

    private static void copy(byte[] bytes, int from, int to, int length) {
        int most = Math.min(length, bytes.length - Math.max(from, to));
        if (most > 0) {
            System.arraycopy(bytes, from, bytes, to, most);
        }
    }

    private void resealHeader(byte[] file, String name) {
        forged = true;
        ByteBuffer bytes = ByteBuffer.wrap(file);
        boolean identity = name.equals(IdentityFile.NAME);
        int slot = identity ? 4096 : 2048;
        int covered = identity ? 4096 : 128;
        for (int at = 0; at <= slot && at + covered <= file.length; at += slot) {
            bytes.putInt(at + 8, RecordFormat.crc(bytes, at + 12, covered - 12));
        }
    }

    /** Recomputes the checksums of a batch and its successors, and corrects their salt, segment and position. */
    private void reseal(byte[] file, int from, String name) {
        forged = true;
        ByteBuffer bytes = ByteBuffer.wrap(file);
        SegmentHeader header = headerOrNull(bytes, name);
        if (header != null && from == header.limit()) {
            resealFooter(bytes, from);
            return;
        }
        int at = from;
        int previous = 0;
        while (header != null && at >= SegmentHeader.BYTES && at + Batch.HEADER <= file.length) {
            int payload = bytes.getInt(at + 44);
            if (payload < 0 || payload > file.length - at - Batch.HEADER || bytes.getLong(at + 24) == 0) {
                return;
            }
            bytes.putLong(at + 8, header.salt()).putLong(at + 16, header.segmentSeq());
            bytes.putInt(at + 40, at / header.blockBytes());
            resealRecords(bytes, at + Batch.HEADER, payload);
            bytes.putInt(at + 48, RecordFormat.crc(bytes, at + Batch.HEADER, payload));
            if (previous != 0) {
                bytes.putInt(at + 56, previous);
            }
            previous = RecordFormat.crc(bytes, at + 8, Batch.HEADER - 8);
            bytes.putInt(at + 4, previous);
            at = header.align(at + Batch.HEADER + payload);
        }
    }

    private static void resealFooter(ByteBuffer bytes, int at) {
        int length = bytes.limit() < at + Footer.HEADER ? 0 : bytes.getInt(at + 40);
        if (length >= Footer.HEADER && length <= bytes.limit() - at) {
            bytes.putInt(at + 4, RecordFormat.crc(bytes, at + 8, length - 8));
        }
    }

    private static @Nullable SegmentHeader headerOrNull(ByteBuffer bytes, String name) {
        try {
            return SegmentHeader.decode(bytes, name);
        } catch (LogFailedException e) {
            return null; // The segment has a newer version, so its batches are never read.
        }
    }

    private static void resealRecords(ByteBuffer bytes, int from, int payload) {
        int at = from;
        while (at + RecordFormat.HEADER <= from + payload) {
            int length = bytes.getInt(at + 4);
            if (length < RecordFormat.HEADER || length > from + payload - at) {
                return;
            }
            bytes.putInt(at, RecordFormat.crc(bytes, at + 4, length - 4));
            at += length;
        }
    }
}
