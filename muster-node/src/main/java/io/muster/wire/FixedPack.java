package io.muster.wire;

import io.muster.record.RecordFormat;
import java.nio.ByteBuffer;

/**
 * Reads and writes MessagePack using only fixed-width forms, so that each field has a constant offset and any
 * MessagePack reader can parse it. Every method advances the buffer's position.
 */
final class FixedPack {
    static final byte ARRAY = (byte) 0x90;
    static final byte U8 = (byte) 0xCC;
    static final byte U32 = (byte) 0xCE;
    static final byte U64 = (byte) 0xCF;
    static final byte BIN32 = (byte) 0xC6;

    private FixedPack() {}

    static byte typeOf(int width) {
        return switch (width) {
            case 1 -> U8;
            case 4 -> U32;
            case 8 -> U64;
            default -> throw new IllegalArgumentException("no field is " + width + " bytes wide");
        };
    }

    static int width(byte type) {
        return switch (type) {
            case U8 -> 1;
            case U32 -> 4;
            case U64 -> 8;
            default -> throw new IllegalArgumentException("no fixed type 0x" + Integer.toHexString(type & 0xFF));
        };
    }

    static void u8(ByteBuffer target, int value) {
        target.put(U8).put((byte) value);
    }

    static void flag(ByteBuffer target, boolean value) {
        target.put(U8).put((byte) (value ? 1 : 0));
    }

    static void u32(ByteBuffer target, int value) {
        target.put(U32).putInt(value);
    }

    static void u64(ByteBuffer target, long value) {
        target.put(U64).putLong(value);
    }

    /** Writes the start of a frame: its length, array header, kind, group and term. */
    static void begin(ByteBuffer target, FrameKind kind, int group, long term, int frameBytes) {
        target.putInt(frameBytes - Integer.BYTES).put(kind.arrayByte());
        u8(target, kind.code());
        u32(target, group);
        u64(target, term);
    }

    /** Appends the header checksum, which covers all bytes of the frame after its length prefix. */
    static void seal(ByteBuffer target, int start) {
        int from = start + Integer.BYTES;
        u32(target, RecordFormat.crc(target, from, target.position() - from));
    }

    static void bin(ByteBuffer target, int bytes) {
        target.put(BIN32).putInt(bytes);
    }

    /** Reads an 8-bit field, skipping its type byte, which has already been validated. */
    static int u8(ByteBuffer source) {
        source.get();
        return source.get() & 0xFF;
    }

    /** Reads a 32-bit field, skipping its type byte, which has already been validated. */
    static int u32(ByteBuffer source) {
        source.get();
        return source.getInt();
    }

    /** Reads a 64-bit field without a range check, skipping its type byte, which has already been validated. */
    static long u64(ByteBuffer source) {
        source.get();
        return source.getLong();
    }

    /** Reads a boolean field, and rejects values other than 0 and 1. */
    static boolean flag(ByteBuffer source) {
        int value = u8(source);
        if (value > 1) {
            throw new FrameException(FrameException.Reason.BAD_VALUE, "flag of " + value + " is neither 0 nor 1");
        }
        return value == 1;
    }

    /** Reads an index, term or offset, and rejects values of 2^62 or more. */
    static long number(ByteBuffer source) {
        long value = u64(source);
        if (value < 0 || value >= FrameLimits.NUMBER_LIMIT) {
            throw new FrameException(
                    FrameException.Reason.BAD_VALUE, "number " + Long.toUnsignedString(value) + " is out of range");
        }
        return value;
    }
}
