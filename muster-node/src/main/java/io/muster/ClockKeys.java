package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that protects log time from a wrong clock. */
final class ClockKeys {
    static final ConfigKeys.Key MAX_SKEW = new ConfigKeys.Key(
            "muster.clock.max-skew",
            ConfigKeys.Type.DURATION,
            1,
            366L * 24 * 3600 * 1000,
            List.of(),
            ConfigKeys.Default.of("30s"),
            "How far log time may be ahead of the median clock of the voters. A leader whose clock is further ahead"
                    + " stamps this bound instead, and warns.");

    static final ConfigKeys.Key PROBE_INTERVAL = new ConfigKeys.Key(
            "muster.members.probe-interval",
            ConfigKeys.Type.DURATION,
            0,
            3_600_000,
            List.of(),
            ConfigKeys.Default.of("2s"),
            "Time between measurements of the round-trip time to each member. `0s` turns them off.");

    private ClockKeys() {}
}
