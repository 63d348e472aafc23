package io.muster.apply;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Memory that the process sets aside for the recovery from a write that fills the heap. What such a write has added to
 * the state stays reachable until the state is rebuilt. Thread-safe.
 */
public final class HeapReserve {

    // A collector may reuse only whole regions, whose size grows with the heap.
    private static final int BYTES = Math.clamp(Runtime.getRuntime().maxMemory() / 256, 4 << 20, 64 << 20);
    private static final AtomicReference<byte @Nullable []> HELD = new AtomicReference<>();

    private HeapReserve() {}

    /** Sets the memory aside, unless that is done or the heap has no room. */
    public static void fill() {
        try {
            if (HELD.get() == null) {
                HELD.set(new byte[BYTES]);
            }
        } catch (OutOfMemoryError e) {
            // The next state that is loaded tries again.
            release();
        }
    }

    /** Frees the memory, and allocates none. */
    static void release() {
        HELD.set(null);
    }
}
