package io.muster.apply.keys;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import io.muster.platform.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The idempotency keys of a group whose results have been dropped. A receipt is the first 64 bits of the SHA-256 hash
 * of a key. Receipts expire in whole blocks, so one may outlast its window by a 24th. This class is not thread-safe.
 */
final class KeyReceipts {
    private static final int BLOCKS_PER_WINDOW = 24;

    private final List<ReceiptBlock> blocks;
    private @Nullable MessageDigest sha256;

    KeyReceipts() {
        this(List.of());
    }

    private KeyReceipts(List<ReceiptBlock> blocks) {
        this.blocks = new ArrayList<>(blocks);
    }

    /** Reads receipts, and omits those of the blocks that have not changed after the index {@code cut}. */
    static KeyReceipts read(Unpacker in, long cut) {
        KeyReceipts receipts = new KeyReceipts();
        for (long left = in.integer(); left > 0; left--) {
            receipts.blocks.add(ReceiptBlock.read(in, cut));
        }
        return receipts;
    }

    void write(Packer out) {
        out.integer(blocks.size());
        blocks.forEach(block -> block.write(out));
    }

    /** Returns a copy that has only the headers of the blocks that have not changed after the index {@code cut}. */
    KeyReceipts copyAfter(long cut) {
        return new KeyReceipts(
                blocks.stream().map(block -> block.copyAfter(cut)).toList());
    }

    /** Returns the least index of a snapshot that has all omitted blocks, or 0 if none is omitted. */
    long omittedUpTo() {
        return blocks.stream()
                .filter(ReceiptBlock::isOmitted)
                .mapToLong(block -> block.header().changed())
                .max()
                .orElse(0);
    }

    /** Returns a copy whose omitted blocks come from {@code older}. It lacks those that {@code older} lacks. */
    KeyReceipts completedBy(KeyReceipts older) {
        KeyReceipts whole = new KeyReceipts();
        for (ReceiptBlock block : blocks) {
            ReceiptBlock.Header wanted = block.header();
            (block.isOmitted() ? older.blocks : List.of(block))
                    .stream()
                            .filter(each -> !each.isOmitted()
                                    && each.header().first() == wanted.first()
                                    && each.header().checksum() == wanted.checksum())
                            .forEach(each -> whole.blocks.add(each.copyAs(wanted)));
        }
        return whole;
    }

    List<ReceiptBlock.Header> headers() {
        return blocks.stream().map(ReceiptBlock::header).toList();
    }

    /** Returns whether a key has a receipt that has not expired at {@code now}. */
    boolean contains(String key, long now) {
        long receipt = blocks.isEmpty() ? 0 : receiptOf(key);
        for (ReceiptBlock block : blocks) {
            if (block.header().expiresAt() > now && block.contains(receipt)) {
                return true;
            }
        }
        return false;
    }

    /** Adds the receipt of a row on behalf of the entry at {@code index}. */
    void add(KeyPages.Row row, long window, long index) {
        int at = blocks.size() - 1;
        while (at >= 0 && !blocks.get(at).accepts(row.expiresAt(), window / BLOCKS_PER_WINDOW)) {
            at--;
        }
        if (at < 0) {
            at = blocks.size();
            blocks.add(ReceiptBlock.startingAt(row));
        }
        blocks.get(at).add(receiptOf(row.key()), row.expiresAt(), index);
    }

    private long receiptOf(String key) {
        sha256 = sha256 == null ? Sha256.newDigest() : sha256;
        return ByteBuffer.wrap(sha256.digest(key.getBytes(StandardCharsets.UTF_8)))
                .getLong();
    }

    /** Removes the blocks that have expired. */
    void sweep(long now) {
        blocks.removeIf(block -> block.header().expiresAt() <= now);
    }

    /** Postpones the expiry of every receipt by the given time, which may be negative. */
    void extend(long millis) {
        blocks.forEach(block -> block.extend(millis));
    }

    /** Returns the size of the blocks that have not expired at {@code now}. */
    Size sizeAt(long now) {
        long count = 0;
        long bytes = 0;
        long firstExpiry = Long.MAX_VALUE;
        for (ReceiptBlock block : blocks) {
            if (block.header().expiresAt() > now) {
                count += block.header().size();
                bytes += block.bytes();
                firstExpiry = Math.min(firstExpiry, block.header().expiresAt());
            }
        }
        return new Size(count, bytes, firstExpiry);
    }

    /** A number of receipts, the heap that they take, and the log time at which the first of them expire. */
    record Size(long count, long bytes, long firstExpiry) {}
}
