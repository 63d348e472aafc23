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
    /** What becomes of bytes. */
    enum Flow {
        /** They arrive. */
        PASS,
        /** They wait, and arrive when they may pass again. */
        HOLD,
        /** They are taken and thrown away. */
        VANISH
    }

    static final Shape PASS = new Shape(Flow.PASS, 0, 0, 0);

    private static final long SECOND = 1_000_000_000L;
    private static final int PIECES_PER_SECOND = 20;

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

    /** When bytes that came at a time may go on; luck is at least 0 and below 1. */
    long due(long arrivedNanos, double luck) {
        return arrivedNanos + delayNanos + (long) (jitterNanos * luck);
    }

    /** How many of some bytes go at once, so that a slow link trickles instead of pausing and bursting. */
    int piece(int bytes) {
        if (bytesPerSecond == 0) {
            return bytes;
        }
        return (int) Math.min(bytes, Math.max(1, bytesPerSecond / PIECES_PER_SECOND));
    }

    /** How long the line is busy with some bytes. */
    long busyNanos(int bytes) {
        return bytesPerSecond == 0 ? 0 : bytes * SECOND / bytesPerSecond;
    }
}
