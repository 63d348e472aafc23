package io.muster.bytecode;

/** Computes 64-bit hashes that are mixed in all bits, so that their sum is a hash of an unordered collection. */
public final class Hashes {
    private Hashes() {}

    /** Returns the hash of a text and a number. */
    static long of(CharSequence text, long number) {
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001B3L;
        }
        return mix(mix(hash) + number);
    }

    /** Returns the number for which {@link #of} gives a hash. */
    static long numberIn(long hash, CharSequence text) {
        return unmix(hash) - unmix(of(text, 0));
    }

    /** Inverts the finalizer of SplitMix64. The factors are the inverses of its own, modulo 2^64. */
    public static long unmix(long hash) {
        long value = (hash ^ (hash >>> 31) ^ (hash >>> 62)) * 0x319642B2D24D8EC3L;
        value = (value ^ (value >>> 27) ^ (value >>> 54)) * 0x96DE1B173F119089L;
        return value ^ (value >>> 30) ^ (value >>> 60);
    }

    /** Applies the finalizer of SplitMix64. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
