package io.muster.heap;

/** Measures the heap of a node's process. All sizes are in bytes. This interface is thread-safe. */
public interface HeapMeter {
    /** Returns the size that the heap can reach. */
    long max();

    /** Returns what is in use now, including all garbage. */
    long used();

    /** Returns a number that changes with each garbage collection. */
    long collections();

    /** Returns what the last collection has left. That includes the garbage which it did not look at. */
    long retained();

    /** Returns the size that the part of the heap for long-lived objects can reach. */
    default long tenured() {
        return max();
    }

    /** Returns the bytes that the reachable objects take. With most collectors, that stops all threads. */
    long collect();
}
