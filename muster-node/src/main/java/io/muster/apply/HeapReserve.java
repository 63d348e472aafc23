package io.muster.apply;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Memory that the process sets aside for the recovery from a write that fills the heap. What such a write has added to
 * the state stays reachable until the state is rebuilt. Thread-safe.
 */
public final class HeapReserve {

    // The size of the reserve. It grows with the heap, as do the regions that a collector may reuse only whole.
    private static final int BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 256, 4 << 20, 64 << 20);
    private static final AtomicReference<byte @Nullable []> HELD = new AtomicReference<>();

    private HeapReserve() {}

    /** Allocates the reserve, unless it exists already or the heap has no room. */
    public static void fill() {
        try {
            if (HELD.get() == null) {
                HELD.set(new byte[BYTES]);
            }
        } catch (OutOfMemoryError e) {
            // The allocation is tried again when the next state is loaded.
            release();
        }
    }

    /** Frees the reserve without allocating anything. */
    static void release() {
        HELD.set(null);
    }
}
