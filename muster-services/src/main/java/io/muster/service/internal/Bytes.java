package io.muster.service.internal;

import io.muster.codec.type.DigestedBytes;
import io.muster.platform.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** An immutable byte string: the form in which user values pass through commands and tables. */
public final class Bytes extends DigestedBytes implements Comparable<Bytes> {
    /** The string of length 0. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    /** A {@code MessageDigest} for reuse, because creating one costs more than hashing a key. */
    private static final AtomicReference<@Nullable MessageDigest> SPARE_SHA = new AtomicReference<>();

    private final byte[] array;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Wraps an array, which the caller must not change afterwards. */
    public static Bytes of(byte[] array) {
        return new Bytes(array);
    }

    /** Returns the wrapped array, which the caller must not change. */
    public byte[] array() {
        return array;
    }

    /** Returns the number of bytes. */
    public int size() {
        return array.length;
    }

    /** Returns the SHA-256 hash. */
    public Bytes hash() {
        return of(sha256(array));
    }

    /** Returns the first 64 bits of the SHA-256 hash of an array. */
    public static long hash64(byte[] bytes) {
        return ByteBuffer.wrap(sha256(bytes)).getLong();
    }

    /** Returns the SHA-256 hash of an array. */
    public static byte[] sha256(byte[] bytes) {
        MessageDigest spare = SPARE_SHA.getAndSet(null);
        MessageDigest sha = spare != null ? spare : Sha256.newDigest();
        byte[] hash = sha.digest(bytes);
        SPARE_SHA.setRelease(sha);
        return hash;
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that && Arrays.equals(array, that.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    @Override
    public String toString() {
        return array.length + " bytes";
    }
}
