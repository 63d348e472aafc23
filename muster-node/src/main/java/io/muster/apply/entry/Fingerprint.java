package io.muster.apply.entry;

import io.muster.bytecode.Hashes;
import io.muster.codec.msgpack.Digests;
import java.nio.ByteBuffer;

/**
 * The 64-bit rolling hash of applied entries, which is the same on every JVM. It detects diverged replicas and is not
 * collision resistant. It complements {@link Digests}, whose hash of a string differs.
 */
public final class Fingerprint {
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;
    private static final long GOLDEN_INVERSE = 0xF1DE83E19937733DL;

    private Fingerprint() {}

    /** Returns the sum to which {@link Digests#then} has added an element. */
    public static long before(long hash, long element) {
        return (Hashes.unmix(hash) - GOLDEN - element) * GOLDEN_INVERSE;
    }

    public static long of(ByteBuffer bytes) {
        long sum = Digests.mix(bytes.remaining());
        int at = bytes.position();
        for (; at + 8 <= bytes.limit(); at += 8) {
            sum = Digests.then(sum, bytes.getLong(at));
        }
        for (; at < bytes.limit(); at++) {
            sum = Digests.then(sum, bytes.get(at));
        }
        return sum;
    }

    public static long of(String text) {
        long sum = Digests.mix(text.length());
        for (int i = 0; i < text.length(); i++) {
            sum = Digests.then(sum, text.charAt(i));
        }
        return sum;
    }
}
