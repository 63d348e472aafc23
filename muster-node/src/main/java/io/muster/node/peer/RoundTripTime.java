package io.muster.node.peer;

/** The smoothed round-trip time to one peer, with the gain of RFC 6298. The event loop writes it; any thread reads. */
public final class RoundTripTime {
    /**
     * The number of samples whose minimum is the initial estimate. The minimum is used because a node that has just
     * started answers slowly.
     */
    private static final int INITIAL_SAMPLES = 4;

    private int samples;
    private volatile long nanos = -1;

    /** Updates the smoothed round-trip time with one measured round trip. */
    public void add(long sampleNanos) {
        long before = nanos;
        if (isSettled()) {
            nanos = before + (sampleNanos - before) / 8;
        } else {
            nanos = samples++ == 0 ? sampleNanos : Math.min(before, sampleNanos);
        }
    }

    /**
     * Returns whether at least {@link #INITIAL_SAMPLES} round trips have been measured, so that further measurements
     * only adjust the estimate gradually.
     */
    public boolean isSettled() {
        return samples == INITIAL_SAMPLES;
    }

    /**
     * Makes the next measurement replace the current estimate. A peer that has reconnected may run on another host, so
     * earlier measurements no longer apply.
     */
    void restart() {
        samples = 0;
    }

    /** Returns the round-trip time in microseconds, rounded up, or -1 if there is no sample. */
    long micros() {
        long current = nanos;
        return current < 0 ? -1 : Math.ceilDiv(current, 1000);
    }
}
