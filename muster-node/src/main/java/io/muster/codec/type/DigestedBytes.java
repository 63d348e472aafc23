package io.muster.codec.type;

import io.muster.codec.msgpack.Digests;

/**
 * An immutable value that caches the digest of its encoded bytes. Its {@link io.muster.spi.ValueCodec} must always
 * produce the same bytes for it.
 */
public abstract class DigestedBytes {
    /**
     * The minimum length, in bytes, of an encoded value whose hash is cached. Hashing a shorter value is cheaper than a
     * volatile write.
     */
    private static final int CACHED_LENGTH_MIN = 64;

    private volatile long digest;

    /** Creates an instance with no cached hash of its encoded bytes yet. */
    protected DigestedBytes() {}

    /** Returns the digest of this value's encoded bytes. */
    public final long digestOf(byte[] encoded) {
        if (encoded.length < CACHED_LENGTH_MIN) {
            return Digests.of(encoded);
        }
        if (digest == 0) {
            digest = Digests.of(encoded);
        }
        return digest;
    }
}
