package io.muster.platform;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.random.RandomGenerator;

/**
 * A generator whose values are the SHA-256 hashes of a key and a counter. Equal keys give equal values on every JVM,
 * and values reveal neither the key nor other values. Stored state depends on the sequence, so it must never change.
 * Not thread-safe.
 */
public final class KeyedRandom implements RandomGenerator {
    private final MessageDigest hash;
    private final ByteBuffer input;
    private ByteBuffer block = ByteBuffer.allocate(0);
    private long blocks;

    /** Creates the generator whose key is a secret followed by some numbers. */
    public KeyedRandom(byte[] secret, long... numbers) {
        hash = Sha256.newDigest();
        input = ByteBuffer.allocate(secret.length + (numbers.length + 1) * Long.BYTES)
                .put(secret);
        for (long number : numbers) {
            input.putLong(number);
        }
    }

    @Override
    public long nextLong() {
        if (!block.hasRemaining()) {
            block = ByteBuffer.wrap(
                    hash.digest(input.putLong(input.position(), blocks++).array()));
        }
        return block.getLong();
    }
}
