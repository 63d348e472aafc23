package io.muster.apply.keys;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;

/**
 * The old idempotency keys that the base of a switch leaves out. Each snapshot from {@code last} up to the seal has
 * them.
 *
 * @param first the index of the oldest key; a snapshot's earlier keys have been removed since
 * @param firstExpiry the expiry of that key, which tells how far all expiries have been shifted since
 * @param last the index of the newest key
 * @param checksum the sum of the checksums of the keys
 */
public record OmittedKeys(long first, long firstExpiry, long last, long checksum) {
    /** Describes a base that omits only receipts. */
    static final OmittedKeys NONE = new OmittedKeys(0, 0, 0, 0);

    static OmittedKeys of(KeyPages.Row row) {
        return new OmittedKeys(row.index(), row.expiresAt(), row.index(), row.checksum());
    }

    OmittedKeys with(KeyPages.Row next) {
        return new OmittedKeys(first, firstExpiry, next.index(), checksum + next.checksum());
    }

    static OmittedKeys read(Unpacker in) {
        return new OmittedKeys(in.integer(), in.integer(), in.integer(), in.integer());
    }

    public void write(Packer out) {
        out.integer(first);
        out.integer(firstExpiry);
        out.integer(last);
        out.integer(checksum);
    }
}
