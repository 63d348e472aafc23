package io.muster.codec.msgpack;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The 64-bit hash functions for state digests, which give the same result on every JVM.
 *
 * <p>They detect diverged replicas and are not collision resistant. {@code Object.hashCode} is never used, because it
 * differs between runs for enums and for classes that do not override it.
 */
public final class Digests {
    public static final long NIL = 0x6d75737465726e69L;
    /** The depth at which to begin a hash that must end where an argument does. A state begins at 0. */
    public static final int VALUE_ROOT = Packer.STATE_DEPTH_MAX - Packer.DEPTH_MAX;

    private static final long GOLDEN = 0x9e3779b97f4a7c15L;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Digests() {}

    /** Applies the SplitMix64 mixing function, in which each input bit affects all output bits. */
    public static long mix(long value) {
        long z = value + GOLDEN;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    /** Adds an element to the digest of a sequence. The result depends on the order. */
    public static long then(long sum, long digest) {
        return mix(sum * GOLDEN + digest);
    }

    /** Returns the digest of a string's UTF-16 code units. */
    public static long of(String value) {
        long sum = value.length();
        for (int i = 0; i < value.length(); i++) {
            sum = (sum ^ value.charAt(i)) * 0x100000001b3L;
            sum ^= sum >>> 29;
        }
        return mix(sum);
    }

    /** Returns the digest of an array's length and content. */
    public static long of(byte[] value) {
        long sum = mix(value.length);
        int at = 0;
        for (; at + 8 <= value.length; at += 8) {
            sum = then(sum, (long) LONG.get(value, at));
        }
        for (; at < value.length; at++) {
            sum = then(sum, value[at]);
        }
        return sum;
    }

    /** Returns the digest of a sequence of numbers. */
    public static long of(long... values) {
        long sum = values.length;
        for (long value : values) {
            sum = then(sum, value);
        }
        return sum;
    }

    /**
     * Returns {@code depth + 1}, the nesting depth for hashing a value's children. Throws if that exceeds the nesting
     * limit of a state.
     */
    public static int below(int depth) {
        if (depth >= Packer.STATE_DEPTH_MAX) {
            throw Packer.tooDeep(Packer.STATE_DEPTH_MAX);
        }
        return depth + 1;
    }
}
