package io.muster.bytecode;

/** Computes 64-bit hashes that are mixed in all bits, so that their sum is a hash of an unordered collection. */
final class Hashes {
    private Hashes() {}

    /** Returns the hash of a text and a number. */
    static long of(CharSequence text, long number) {
        long hash = 0xCBF29CE484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001B3L;
        }
        return mix(mix(hash) + number);
    }

    /** Applies the finalizer of SplitMix64. */
    private static long mix(long value) {
        long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
