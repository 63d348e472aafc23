package io.muster.apply.entry;

import io.muster.bytecode.Hashes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The 64-bit rolling hash of applied entries, which is the same on every JVM. It detects diverged replicas and is not
 * collision resistant.
 */
public final class Fingerprint {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;
    private static final long GOLDEN_INVERSE = 0xF1DE83E19937733DL;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private Fingerprint() {}

    /** Applies the SplitMix64 mixing function, a bijection in which each input bit affects all output bits. */
    public static long mix(long value) {
        long z = value + GOLDEN;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    /** Adds an element to the hash of an ordered sequence. */
    public static long then(long sum, long element) {
        return mix(sum * GOLDEN + element);
    }

    /** Returns the sum to which {@link #then} has added an element. */
    public static long before(long hash, long element) {
        return (Hashes.unmix(hash) - GOLDEN - element) * GOLDEN_INVERSE;
    }

    public static long of(byte[] bytes) {
        long sum = mix(bytes.length);
        int at = 0;
        for (; at + 8 <= bytes.length; at += 8) {
            sum = then(sum, (long) LONG.get(bytes, at));
        }
        for (; at < bytes.length; at++) {
            sum = then(sum, bytes[at]);
        }
        return sum;
    }

    public static long of(ByteBuffer bytes) {
        long sum = mix(bytes.remaining());
        int at = bytes.position();
        for (; at + 8 <= bytes.limit(); at += 8) {
            sum = then(sum, bytes.getLong(at));
        }
        for (; at < bytes.limit(); at++) {
            sum = then(sum, bytes.get(at));
        }
        return sum;
    }

    public static long of(String text) {
        long sum = mix(text.length());
        for (int i = 0; i < text.length(); i++) {
            sum = then(sum, text.charAt(i));
        }
        return sum;
    }
}
