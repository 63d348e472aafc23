package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures telemetry. */
final class TelemetryKeys {
    static final ConfigKeys.Key SAMPLE_EVERY = new ConfigKeys.Key(
            "muster.tracing.sample-every",
            ConfigKeys.Type.INTEGER,
            0,
            1_000_000_000,
            List.of(),
            ConfigKeys.Default.of("1", "1", "100"),
            "One in this many writes is traced if OpenTelemetry is present; 0 traces none. Use the same value on all"
                    + " nodes.");

    private TelemetryKeys() {}
}
