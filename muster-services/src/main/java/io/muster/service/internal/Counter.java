package io.muster.service.internal;

/** A replicated number, 0 at first. */
public final class Counter {
    private long value;

    Counter() {}

    /** Returns the value. */
    public long value() {
        return value;
    }

    /** Replaces the value. */
    public void set(long next) {
        value = next;
    }

    /** Adds one and returns the new value. */
    public long next() {
        return ++value;
    }
}
