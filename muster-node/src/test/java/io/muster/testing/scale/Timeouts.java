package io.muster.testing.scale;

import java.time.Duration;

/**
 * Stands in for the test kit's class of this name, on which this module cannot depend. With the same name, a released
 * test of this module also compiles against the kit.
 */
public final class Timeouts {
    private static final double FACTOR = Double.parseDouble(System.getProperty("muster.test.time-factor", "1"));

    private Timeouts() {}

    public static long scale(long limit) {
        return (long) Math.ceil(limit * Math.max(1, FACTOR));
    }

    public static Duration minutes(long minutes) {
        return seconds(60 * minutes);
    }

    public static Duration seconds(long seconds) {
        return Duration.ofSeconds(scale(seconds));
    }
}
