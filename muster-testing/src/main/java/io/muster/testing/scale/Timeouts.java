package io.muster.testing.scale;

import java.time.Duration;

/**
 * Limits for waits in real time, multiplied by the system property {@code muster.test.time-factor}. Such a limit only
 * finds a hang. A limit in virtual time is an oracle, and does not use this class.
 */
public final class Timeouts {
    private static final String FACTOR = "muster.test.time-factor";

    private Timeouts() {}

    /** Returns the limit for a wait that may take so many seconds on an ordinary machine. */
    public static Duration seconds(long seconds) {
        return Duration.ofSeconds(scale(seconds));
    }

    /** Returns the limit for a wait that may take so many minutes on an ordinary machine. */
    public static Duration minutes(long minutes) {
        return seconds(60 * minutes);
    }

    /** Multiplies a limit in any unit, and rounds up. */
    public static long scale(long limit) {
        return scale(limit, System.getProperty(FACTOR, "1"));
    }

    static long scale(long limit, String factor) {
        if (!factor.strip().matches("[1-9]\\d{0,2}(\\.\\d+)?")) {
            throw new IllegalArgumentException(FACTOR + "=" + factor + ": use a number from 1 to 999, such as 2.5");
        }
        return (long) Math.ceil(limit * Double.parseDouble(factor));
    }
}
