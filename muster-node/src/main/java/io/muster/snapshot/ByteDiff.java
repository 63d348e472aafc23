package io.muster.snapshot;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/**
 * An encoding of one byte sequence, the target, as its differences from another, the source. It finds unchanged ranges
 * with a rolling hash, so they may have moved.
 *
 * <pre>
 * repeated until the target is complete:
 *   count u32 | so many new bytes | offset u32 | length u32 of a range of the source
 * </pre>
 */
final class ByteDiff {
    private static final int BLOCK = 32;
    private static final int FACTOR = 0x9E3779B1;
    private static final int TABLE_BITS = 18;

    private final byte[] source;
    /** For each hash, the offset of the first block of the source that has it. */
    private final int[] blocks = new int[1 << TABLE_BITS];
    /** The factor of a block's first byte in its hash. */
    private final int firstFactor;

    ByteDiff(byte[] source) {
        this.source = source;
        for (int at = (source.length / BLOCK - 1) * BLOCK; at >= 0; at -= BLOCK) {
            blocks[slot(hash(source, at))] = at;
        }
        byte[] one = new byte[BLOCK];
        one[0] = 1;
        firstFactor = hash(one, 0);
    }

    /** Writes the first {@code length} bytes of {@code target} as differences. */
    void encode(byte[] target, int length, DataOutput out) throws IOException {
        int done = 0;
        while (done < length) {
            // The search includes the blocks around the first differing byte. Among similar records, only those tell
            // which record of the source is the right one.
            int at = findBlock(target, Math.max(0, done - BLOCK + 1), length);
            int start = length;
            int end = length;
            int shift = -length;
            if (at >= 0) {
                shift = blocks[slot(hash(target, at))] - at;
                int equal = Arrays.mismatch(target, at, length, source, at + shift, source.length);
                end = equal < 0 ? length : at + equal;
                start = Math.max(at, done);
                while (start > done && start + shift > 0 && target[start - 1] == source[start + shift - 1]) {
                    start--;
                }
            }
            out.writeInt(start - done);
            out.write(target, done, start - done);
            out.writeInt(start + shift);
            out.writeInt(end - start);
            done = end;
        }
    }

    /** Returns the first offset at which a range of the target has a block of the source, or -1. */
    private int findBlock(byte[] target, int from, int to) {
        int hash = 0;
        for (int at = from; at + BLOCK <= to && source.length >= BLOCK; at++) {
            hash = at == from
                    ? hash(target, at)
                    : (hash - target[at - 1] * firstFactor + target[at + BLOCK - 1]) * FACTOR;
            int block = blocks[slot(hash)];
            if (Arrays.equals(target, at, at + BLOCK, source, block, block + BLOCK)) {
                return at;
            }
        }
        return -1;
    }

    private static int hash(byte[] bytes, int from) {
        int hash = 0;
        for (int i = from; i < from + BLOCK; i++) {
            hash = (hash + bytes[i]) * FACTOR;
        }
        return hash;
    }

    private static int slot(int hash) {
        return hash >>> (Integer.SIZE - TABLE_BITS);
    }

    /** Reads differences, and returns the target of the given length. */
    static byte[] decode(byte[] source, int length, DataInput in) throws IOException {
        byte[] target = new byte[length];
        int done = 0;
        while (done < length) {
            int added = readSize(in, length - done);
            in.readFully(target, done, added);
            done += added;
            int offset = readSize(in, source.length);
            int copied = readSize(in, Math.min(length - done, source.length - offset));
            System.arraycopy(source, offset, target, done, copied);
            done += copied;
        }
        return target;
    }

    /** Reads a number from 0 to {@code max}, and throws for any other. */
    static int readSize(DataInput in, int max) throws IOException {
        int size = in.readInt();
        if (size < 0 || size > max) {
            throw new IOException("a size is " + size + ", and not from 0 to " + max);
        }
        return size;
    }
}
