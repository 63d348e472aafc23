package io.muster.service.internal;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.function.Consumer;

/** Replicated rows that {@link Tables} saves, loads and digests. Most are a {@link Table}. */
public abstract class Rows {
    /** Creates empty rows. */
    protected Rows() {}

    /** Returns what a row adds to the digest of a {@link Table}, given the digests of its key and its value. */
    protected static long share(long key, long value) {
        return Tables.mix(key, value);
    }

    /** Returns the number of rows. */
    public abstract int size();

    /** Returns a fingerprint that depends only on the content. */
    protected abstract long digest();

    /** Captures the content, for another thread to write once as one MessagePack value. */
    protected abstract Consumer<Packer> freeze();

    /** Removes all rows. */
    protected abstract void clear();

    /** Adds the rows that {@link #freeze} has written. */
    protected abstract void load(Unpacker in);

    /** Returns the log time by which all present rows expire, or 0 if that is not known. */
    protected long lastExpiry() {
        return 0;
    }
}
