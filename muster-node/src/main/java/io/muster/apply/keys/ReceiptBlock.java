package io.muster.apply.keys;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.Arrays;

/**
 * Receipts of idempotency keys that expire together. The newest wait in a short sorted array, because merging them into
 * the {@link HashRun} copies it. This class is not thread-safe.
 */
public final class ReceiptBlock {
    /** The most receipts of a block. They then nearly fill a whole number of the garbage collector's regions. */
    public static final int SIZE_MAX = 1_000_000;

    private static final int NEWEST_MIN = 8;
    /** The ratio of the run to the newest receipts at which they are merged. */
    private static final int MERGE_RATIO = 32;

    private static final int OVERHEAD = 128;
    private static final long[] NONE = {};

    private Header header;
    private HashRun run;
    private long[] newest = NONE;
    private int newestCount;

    /**
     * What describes a block. Blocks with equal headers have equal receipts.
     *
     * @param first the index of the write of the first receipt, which identifies the block
     * @param changed the index of the entry that added the last receipt
     * @param earliest the earliest expiry of its keys
     * @param expiresAt the latest expiry of its keys
     * @param size the number of receipts
     * @param checksum their sum
     */
    record Header(long first, long changed, long earliest, long expiresAt, int size, long checksum) {
        static Header read(Unpacker in) {
            return new Header(
                    in.integer(), in.integer(), in.integer(), in.integer(), in.integer(1, SIZE_MAX), in.integer());
        }

        void write(Packer out) {
            out.integer(first);
            out.integer(changed);
            out.integer(earliest);
            out.integer(expiresAt);
            out.integer(size);
            out.integer(checksum);
        }
    }

    private ReceiptBlock(Header header, HashRun run) {
        this.header = header;
        this.run = run;
    }

    /** Returns an empty block for the receipt of a row. */
    public static ReceiptBlock startingAt(KeyPages.Row row) {
        return new ReceiptBlock(new Header(row.index(), 0, row.expiresAt(), row.expiresAt(), 0, 0), HashRun.EMPTY);
    }

    /** Reads a block, and omits its receipts if it has not changed after the index {@code cut}. */
    public static ReceiptBlock read(Unpacker in, long cut) {
        Header header = Header.read(in);
        int stored = in.bool() ? header.size : 0;
        if (header.changed <= cut) {
            HashRun.skip(in, stored);
            return new ReceiptBlock(header, HashRun.EMPTY);
        }
        return new ReceiptBlock(header, HashRun.read(in, stored));
    }

    public void write(Packer out) {
        header.write(out);
        out.bool(!isOmitted());
        run.with(newest, newestCount).write(out);
    }

    /** Returns a copy, which omits the receipts if this block has not changed after the index {@code cut}. */
    ReceiptBlock copyAfter(long cut) {
        return header.changed <= cut ? new ReceiptBlock(header, HashRun.EMPTY) : copyAs(header);
    }

    /** Returns a copy with another header, which may differ only in its times. */
    ReceiptBlock copyAs(Header other) {
        ReceiptBlock copy = new ReceiptBlock(other, run);
        copy.newest = Arrays.copyOf(newest, newestCount);
        copy.newestCount = newestCount;
        return copy;
    }

    Header header() {
        return header;
    }

    /** Returns whether this block has only its header, as in the base of a switch. */
    boolean isOmitted() {
        return run.size() + newestCount < header.size;
    }

    /** Returns the heap that this block takes. */
    public long bytes() {
        return OVERHEAD + run.bytes() + (long) Long.BYTES * newest.length;
    }

    public boolean contains(long receipt) {
        return run.contains(receipt) || Arrays.binarySearch(newest, 0, newestCount, receipt) >= 0;
    }

    /** Returns whether this block has room, and its expiries would differ by at most {@code span}. */
    public boolean accepts(long expiresAt, long span) {
        return header.size < SIZE_MAX
                && Math.max(header.expiresAt, expiresAt) - Math.min(header.earliest, expiresAt) <= span;
    }

    /** Adds a receipt on behalf of the entry at {@code index}. */
    public void add(long receipt, long expiresAt, long index) {
        header = new Header(
                header.first,
                index,
                Math.min(header.earliest, expiresAt),
                Math.max(header.expiresAt, expiresAt),
                header.size + 1,
                header.checksum + receipt);
        if (newestCount == newest.length) {
            newest = Arrays.copyOf(newest, Math.max(NEWEST_MIN, newestCount + newestCount / 2));
        }
        int found = Arrays.binarySearch(newest, 0, newestCount, receipt);
        int at = found < 0 ? -found - 1 : found;
        System.arraycopy(newest, at, newest, at + 1, newestCount++ - at);
        newest[at] = receipt;
        if (newestCount >= Math.max(NEWEST_MIN, run.size() / MERGE_RATIO) || header.size == SIZE_MAX) {
            run = run.with(newest, newestCount);
            newest = NONE;
            newestCount = 0;
        }
    }

    /** Postpones the expiry by the given time, which may be negative. */
    void extend(long millis) {
        header = new Header(
                header.first,
                header.changed,
                IdempotencyKeys.later(header.earliest, millis),
                IdempotencyKeys.later(header.expiresAt, millis),
                header.size,
                header.checksum);
    }
}
