package io.muster.node.history;

import io.muster.ServiceException;
import io.muster.inspect.History;
import java.lang.ref.SoftReference;
import java.lang.ref.WeakReference;

/**
 * Ends a rebuild before its state takes the heap that the node needs. Not thread-safe.
 *
 * <p>It measures the heap after each collection. In case the heap fills between two of them, it also holds a soft
 * reserve, which the JVM frees before it fails an allocation of any thread.
 */
final class HeapGuard {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final long RESERVE_MAX = 32L << 20;

    private final Runtime runtime = Runtime.getRuntime();
    private final long reserveBytes = Math.min(RESERVE_MAX, runtime.maxMemory() / 16);
    private final SoftReference<byte[][]> reserve = new SoftReference<>(new byte[(int) (reserveBytes / CHUNK_BYTES)][]);
    private int chunks;
    private boolean exhausted;
    private WeakReference<Object> collection = new WeakReference<>(new Object());

    void check() {
        boolean collected = collection.refersTo(null);
        if (collected) {
            collection = new WeakReference<>(new Object());
        }
        byte[][] held = reserve.get();
        // The verdict stays, because the trial of a snapshot catches the exception.
        exhausted |= collected && runtime.totalMemory() - runtime.freeMemory() > limit();
        if (held == null || exhausted) {
            throw full();
        }
        // The reserve grows with the rebuild, because the heap may have no room for it either.
        if (chunks < held.length) {
            held[chunks++] = new byte[CHUNK_BYTES];
        }
    }

    /** Refuses states whose snapshots alone exceed the limit, which spares the node the collections of a vain load. */
    static void requireRoom(long snapshotBytes) {
        if (snapshotBytes > limit()) {
            throw full();
        }
    }

    private static long limit() {
        return Runtime.getRuntime().maxMemory() / 4 * 3;
    }

    static ServiceException full() {
        return History.refusal("the heap of " + (Runtime.getRuntime().maxMemory() >> 20)
                + " MiB has no room for a second copy of the state. Restart one member with a larger"
                + " heap, and ask that one");
    }
}
