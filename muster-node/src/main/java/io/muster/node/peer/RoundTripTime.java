package io.muster.node.peer;

/** The smoothed round-trip time to one peer, with the gain of RFC 6298. The event loop writes it; any thread reads. */
public final class RoundTripTime {
    /** A node that has just started answers slowly, so the lowest of this many samples is the initial value. */
    private static final int INITIAL_SAMPLES = 4;

    private int samples;
    private volatile long nanos = -1;

    /** Adds a measurement. */
    public void add(long sampleNanos) {
        long before = nanos;
        if (isSettled()) {
            nanos = before + (sampleNanos - before) / 8;
        } else {
            nanos = samples++ == 0 ? sampleNanos : Math.min(before, sampleNanos);
        }
    }

    /** Returns whether the initial samples have been taken. */
    public boolean isSettled() {
        return samples == INITIAL_SAMPLES;
    }

    /** Discards the history at the next sample, because the peer may return from another place. */
    void restart() {
        samples = 0;
    }

    /** Returns the time, rounded up, or -1 without a sample. */
    long micros() {
        long current = nanos;
        return current < 0 ? -1 : Math.ceilDiv(current, 1000);
    }
}
