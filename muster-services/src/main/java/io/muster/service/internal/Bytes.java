package io.muster.service.internal;

import io.muster.codec.DigestedBytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An immutable byte string: the form in which user values pass through commands and tables. */
public final class Bytes extends DigestedBytes implements Comparable<Bytes> {
    /** The string of length 0. */
    public static final Bytes EMPTY = new Bytes(new byte[0]);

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
        try {
            return of(MessageDigest.getInstance("SHA-256").digest(array));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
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
