package io.muster.node.history;

import io.muster.ServiceException;
import io.muster.heap.HeapBudget;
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

    private final HeapBudget heap;
    private final SoftReference<byte[][]> reserve;
    private int chunks;
    private boolean exhausted;
    private WeakReference<Object> collection = new WeakReference<>(new Object());

    HeapGuard(HeapBudget heap) {
        this.heap = heap;
        this.reserve = new SoftReference<>(new byte[(int) (Math.min(RESERVE_MAX, heap.heap() / 16) / CHUNK_BYTES)][]);
    }

    void check() {
        boolean collected = collection.refersTo(null);
        // The verdict stays, because the trial of a snapshot catches the exception.
        exhausted = exhausted || (collected && !heap.fitsHere(0));
        if (collected) {
            collection = new WeakReference<>(new Object());
        }
        byte[][] held = reserve.get();
        if (held == null || exhausted) {
            throw full();
        }
        // The reserve grows with the rebuild, because the heap may have no room for it either.
        if (chunks < held.length) {
            held[chunks++] = new byte[CHUNK_BYTES];
        }
    }

    static ServiceException full() {
        return History.refusal("the heap of this node has no room for a second copy of the state. Restart one member"
                + " with a larger heap, and ask that one");
    }
}
