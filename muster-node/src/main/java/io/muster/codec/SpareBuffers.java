package io.muster.codec;

import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Lends the buffers in which values are encoded, so that only the result is allocated. A thread-local buffer would not
 * serve virtual threads, most of which encode only once. This class is thread-safe.
 */
final class SpareBuffers {
    private static final int SLOTS = 16;

    /** Keeps the slots in separate cache lines. */
    private static final int STRIDE = 16;

    private static final int LENGTH_MIN = 512;
    private static final int LENGTH_MAX = 32 << 10;
    private static final AtomicReferenceArray<byte @Nullable []> SPARE = new AtomicReferenceArray<>(SLOTS * STRIDE);

    private SpareBuffers() {}

    private static int slot() {
        return (int) (Thread.currentThread().threadId() & (SLOTS - 1)) * STRIDE;
    }

    /** Returns a buffer with any content. No other caller gets it until it is given back. */
    static byte[] take() {
        byte[] spare = SPARE.getAndSet(slot(), null);
        return spare != null ? spare : new byte[LENGTH_MIN];
    }

    /** Takes back a buffer that the caller no longer uses. */
    static void give(byte[] buffer) {
        if (buffer.length <= LENGTH_MAX) {
            SPARE.setRelease(slot(), buffer);
        }
    }
}
