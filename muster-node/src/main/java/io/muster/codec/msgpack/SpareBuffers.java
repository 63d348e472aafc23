package io.muster.codec.msgpack;

import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Lends the packers and buffers in which values are encoded, so that only the result is allocated. A thread-local
 * buffer would not serve virtual threads, most of which encode only once. This class is thread-safe.
 */
public final class SpareBuffers {
    private static final int SLOTS = 16;

    /** The distance between two used elements of {@code SPARE}, which keeps them in separate cache lines. */
    private static final int STRIDE = 16;

    private static final int LENGTH_MIN = 512;
    private static final int LENGTH_MAX = 32 << 10;
    private static final int LARGE_MAX = 512 << 10;
    private static final AtomicReferenceArray<@Nullable Packer> SPARE = new AtomicReferenceArray<>(SLOTS * STRIDE);

    /** The one spare buffer, shared by all threads, for values above {@code LENGTH_MAX} such as bulk starts. */
    private static final AtomicReference<byte @Nullable []> LARGE = new AtomicReference<>();

    private SpareBuffers() {}

    private static int slot() {
        return (int) (Thread.currentThread().threadId() & (SLOTS - 1)) * STRIDE;
    }

    /** Returns an empty packer. No other caller gets it until it is given back. */
    public static Packer take() {
        Packer spare = SPARE.getAndSet(slot(), null);
        return spare != null ? spare.reset() : new Packer(new byte[LENGTH_MIN]);
    }

    /** Takes back a full buffer, and returns a buffer of at least {@code length} bytes that starts with its content. */
    static byte[] exchange(byte[] full, int length) {
        byte[] large = length > LENGTH_MAX && length <= LARGE_MAX ? LARGE.getAndSet(null) : null;
        byte[] next = large != null && large.length >= length ? large : new byte[length];
        System.arraycopy(full, 0, next, 0, full.length);
        if (full.length <= LENGTH_MAX && length > LENGTH_MAX) {
            give(new Packer(full));
        }
        return next;
    }

    /** Takes back a packer that the caller no longer uses. */
    public static void give(Packer packer) {
        byte[] buffer = packer.buffer();
        if (buffer.length <= LENGTH_MAX) {
            SPARE.setRelease(slot(), packer);
        } else if (buffer.length <= LARGE_MAX) {
            LARGE.setRelease(buffer);
        }
    }
}
