package io.muster.apply;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.LongSupplier;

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

    static final HashRun EMPTY = new HashRun(0, () -> 0);

    private final int size;
    private final int prefixBits;
    private final int width;
    /** The position of the first hash of each prefix, followed by the size. */
    private final int[] starts;
    /** The hashes without their prefixes, padded so that the last can be read as a long. */
    private final byte[] suffixes;

    private HashRun(int size, LongSupplier ascending) {
        int prefixBytes = size >= WIDE_INDEX_FROM ? 2 : size >= INDEX_FROM ? 1 : 0;
        this.size = size;
        this.prefixBits = prefixBytes * Byte.SIZE;
        this.width = Long.BYTES - prefixBytes;
        this.starts = new int[(1 << prefixBits) + 1];
        this.suffixes = new byte[size * width + prefixBytes];
        long previous = Long.MIN_VALUE;
        for (int i = 0; i < size; i++) {
            long hash = ascending.getAsLong();
            if (hash < previous) {
                throw new IllegalStateException("the receipts of a block are not sorted");
            }
            previous = hash;
            LONG.set(suffixes, i * width, hash << prefixBits);
            starts[prefixOf(hash) + 1]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
    }

    /** Reads {@code size} hashes that {@link #write} has written. */
    static HashRun read(Unpacker in, int size) {
        return new HashRun(size, new LongSupplier() {
            private ByteBuffer chunk = ByteBuffer.allocate(0);

            @Override
            public long getAsLong() {
                chunk = chunk.hasRemaining() ? chunk : ByteBuffer.wrap(in.binary());
                return chunk.getLong();
            }
        });
    }

    /** Skips {@code size} hashes that {@link #write} has written. */
    static void skip(Unpacker in, int size) {
        for (int left = size; left > 0; left -= CHUNK) {
            in.skip();
        }
    }

    /** Writes the whole hashes, so that the format does not depend on the layout in the heap. */
    void write(Packer out) {
        LongSupplier hashes = hashes();
        ByteBuffer chunk = ByteBuffer.allocate(Math.min(size, CHUNK) * Long.BYTES);
        for (int left = size; left > 0; left -= CHUNK) {
            chunk.clear();
            for (int i = Math.min(left, CHUNK); i > 0; i--) {
                chunk.putLong(hashes.getAsLong());
            }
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
        LongSupplier own = hashes();
        return count == 0
                ? this
                : new HashRun(size + count, new LongSupplier() {
                    private long next = own.getAsLong();
                    private int taken;

                    @Override
                    public long getAsLong() {
                        if (taken < count && more[taken] <= next) {
                            return more[taken++];
                        }
                        long hash = next;
                        next = own.getAsLong();
                        return hash;
                    }
                });
    }

    /** Returns the hashes in ascending order, and after the last one {@link Long#MAX_VALUE}. */
    private LongSupplier hashes() {
        return new LongSupplier() {
            private int prefix;
            private int position;

            @Override
            public long getAsLong() {
                if (position == size) {
                    return Long.MAX_VALUE;
                }
                while (starts[prefix + 1] == position) {
                    prefix++;
                }
                return get(prefix, position++);
            }
        };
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
