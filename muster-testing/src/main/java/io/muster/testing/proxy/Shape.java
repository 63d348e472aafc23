package io.muster.testing.proxy;

import java.time.Duration;

/**
 * The traffic shaping of one direction. It computes delivery times and has no side effects.
 *
 * @param flow whether bytes are forwarded
 * @param delayNanos the minimum delay
 * @param jitterNanos the maximum additional random delay
 * @param bytesPerSecond the throughput limit, 0 for none
 */
record Shape(Flow flow, long delayNanos, long jitterNanos, long bytesPerSecond) {
    /** How a link treats the bytes that enter it. */
    enum Flow {
        /** The proxy forwards the bytes that it receives to their destination. */
        PASS,
        /** The proxy queues the bytes that it receives, and forwards them only when the test ends the fault. */
        HOLD,
        /** The proxy silently discards the bytes that it receives, like a firewall that drops packets. */
        VANISH
    }

    static final Shape PASS = new Shape(Flow.PASS, 0, 0, 0);

    private static final long SECOND = 1_000_000_000L;
    private static final int CHUNKS_PER_SECOND = 20;

    Shape {
        if (delayNanos < 0 || jitterNanos < 0 || bytesPerSecond < 0) {
            throw new IllegalArgumentException("link delay, jitter and rate must not be negative: delay " + delayNanos
                    + " ns, jitter " + jitterNanos + " ns, " + bytesPerSecond + " bytes per second");
        }
    }

    Shape with(Flow next) {
        return new Shape(next, delayNanos, jitterNanos, bytesPerSecond);
    }

    Shape delayed(Duration delay, Duration jitter) {
        return new Shape(flow, delay.toNanos(), jitter.toNanos(), bytesPerSecond);
    }

    Shape throttled(long rate) {
        return new Shape(flow, delayNanos, jitterNanos, rate);
    }

    /**
     * Returns the earliest time at which the proxy may forward bytes that arrived at {@code arrivedNanos}. {@code
     * jitterFraction} is a random number in [0, 1) that selects how much of the maximum jitter is added to the fixed
     * delay.
     */
    long due(long arrivedNanos, double jitterFraction) {
        return arrivedNanos + delayNanos + (long) (jitterNanos * jitterFraction);
    }

    /**
     * Returns how many of the given bytes to forward in one write. Without a bandwidth limit, that is all of them. With
     * a limit, writes are kept small so that the link sends steadily instead of in bursts.
     */
    int chunk(int bytes) {
        if (bytesPerSecond == 0) {
            return bytes;
        }
        return (int) Math.min(bytes, Math.max(1, bytesPerSecond / CHUNKS_PER_SECOND));
    }

    /** Returns the time needed to transmit the bytes at the throughput limit. */
    long busyNanos(int bytes) {
        return bytesPerSecond == 0 ? 0 : bytes * SECOND / bytesPerSecond;
    }
}
