package io.muster.apply.keys;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * An immutable, ascending sequence of evenly distributed 64-bit hashes. A long run stores only six bytes of each hash,
 * because its position in an index implies the first two.
 */
final class HashRun {
    /** The length from which an index of two bytes saves more than it takes. */
    private static final int WIDE_INDEX_FROM = 1 << 18;

    private static final int INDEX_FROM = 1 << 11;
    private static final int CHUNK = 4096;
    private static final int OVERHEAD = 64;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    static final HashRun EMPTY = new HashRun(new long[0]);

    private final int size;
    private final int prefixBits;
    private final int width;
    /** The position of the first hash of each prefix, followed by the size. */
    private final int[] starts;
    /** The hashes without their prefixes, padded so that the last can be read as a long. */
    private final byte[] suffixes;

    /** Sorts the given array, which takes linear time if it consists of a few ascending parts. */
    private HashRun(long[] hashes) {
        Arrays.sort(hashes);
        this.size = hashes.length;
        int prefixBytes = size >= WIDE_INDEX_FROM ? 2 : size >= INDEX_FROM ? 1 : 0;
        this.prefixBits = prefixBytes * Byte.SIZE;
        this.width = Long.BYTES - prefixBytes;
        this.starts = new int[(1 << prefixBits) + 1];
        this.suffixes = new byte[size * width + prefixBytes];
        for (int i = 0; i < size; i++) {
            LONG.set(suffixes, i * width, hashes[i] << prefixBits);
            starts[prefixOf(hashes[i]) + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
    }

    /** Reads {@code size} hashes that {@link #write} has written. */
    static HashRun read(Unpacker in, int size) {
        LongBuffer hashes = LongBuffer.allocate(size);
        for (int left = size; left > 0; left -= CHUNK) {
            hashes.put(ByteBuffer.wrap(in.binary()).asLongBuffer());
        }
        return new HashRun(hashes.array());
    }

    /** Skips {@code size} hashes that {@link #write} has written. */
    static void skip(Unpacker in, int size) {
        for (int left = size; left > 0; left -= CHUNK) {
            in.skip();
        }
    }

    /** Writes the whole hashes, so that the format does not depend on the layout in the heap. */
    void write(Packer out) {
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(size, CHUNK) * Long.BYTES);
        forEach(hash -> {
            if (!chunk.putLong(hash).hasRemaining()) {
                out.binary(chunk.array());
                chunk.clear();
            }
        });
        if (chunk.position() > 0) {
            out.binary(chunk.array(), 0, chunk.position());
        }
    }

    int size() {
        return size;
    }

    /** Returns the heap that this run takes. */
    long bytes() {
        return OVERHEAD + suffixes.length + (long) Integer.BYTES * starts.length;
    }

    boolean contains(long hash) {
        int prefix = prefixOf(hash);
        int low = starts[prefix];
        int high = starts[prefix + 1];
        while (low < high) {
            int middle = (low + high) >>> 1;
            long found = get(prefix, middle);
            if (found == hash) {
                return true;
            } else if (found < hash) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return false;
    }

    /** Returns a run that also has the first {@code count} elements of an ascending array. */
    HashRun with(long[] more, int count) {
        if (count == 0) {
            return this;
        }
        LongBuffer all = LongBuffer.allocate(size + count).put(more, 0, count);
        forEach(all::put);
        return new HashRun(all.array());
    }

    private void forEach(LongConsumer action) {
        for (int prefix = 0; prefix + 1 < starts.length; prefix++) {
            for (int position = starts[prefix]; position < starts[prefix + 1]; position++) {
                action.accept(get(prefix, position));
            }
        }
    }

    /** Returns the leading bits of a hash. Inverting the sign bit makes the prefixes ascend with the hashes. */
    private int prefixOf(long hash) {
        return prefixBits == 0 ? 0 : (int) ((hash ^ Long.MIN_VALUE) >>> (Long.SIZE - prefixBits));
    }

    private long get(int prefix, int position) {
        long suffix = (long) LONG.get(suffixes, position * width) >>> prefixBits;
        return prefixBits == 0 ? suffix : (((long) prefix << (Long.SIZE - prefixBits)) ^ Long.MIN_VALUE) | suffix;
    }
}
