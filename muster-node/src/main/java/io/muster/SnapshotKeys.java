package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures snapshots and log compaction. */
final class SnapshotKeys {
    private static final long YEAR_MILLIS = 366L * 24 * 3600 * 1000;

    /** {@code muster.snapshot.entries}. */
    static final ConfigKeys.Key ENTRIES = key(
            "muster.snapshot.entries",
            ConfigKeys.Type.INTEGER,
            1,
            Integer.MAX_VALUE,
            "100000",
            "Takes a snapshot after this many entries, or earlier if one of the next three keys" + " triggers one.");

    /** {@code muster.snapshot.bytes}. */
    static final ConfigKeys.Key BYTES = key(
            "muster.snapshot.bytes",
            ConfigKeys.Type.SIZE,
            64L << 10,
            1L << 40,
            "256MiB",
            "Takes a snapshot after this many bytes of entries.");

    /** {@code muster.snapshot.log-ratio}. */
    static final ConfigKeys.Key RATIO = key(
            "muster.snapshot.log-ratio",
            ConfigKeys.Type.INTEGER,
            1,
            1000,
            "4",
            "Takes a snapshot when the entries reach this multiple of the last snapshot's size,"
                    + " and at least 16 MiB.");

    /** {@code muster.snapshot.interval}. */
    static final ConfigKeys.Key INTERVAL = key(
            "muster.snapshot.interval",
            ConfigKeys.Type.DURATION,
            1,
            YEAR_MILLIS,
            "1h",
            "Takes a snapshot after this time if anything has changed.");

    /** {@code muster.snapshot.throttle}. */
    static final ConfigKeys.Key THROTTLE = key(
            "muster.snapshot.throttle",
            ConfigKeys.Type.SIZE,
            64L << 10,
            1L << 40,
            "64MiB",
            "Maximum bytes per second at which a node fetches a snapshot from a peer.");

    /** {@code muster.compaction.retain-entries}. */
    static final ConfigKeys.Key RETAIN = key(
            "muster.compaction.retain-entries",
            ConfigKeys.Type.INTEGER,
            0,
            Integer.MAX_VALUE,
            "1000",
            "Entries kept in the log before a snapshot, so that followers that lag slightly need" + " no snapshot.");

    private SnapshotKeys() {}

    private static ConfigKeys.Key key(
            String name, ConfigKeys.Type type, long low, long high, String unset, String meaning) {
        return new ConfigKeys.Key(name, type, low, high, List.of(), ConfigKeys.Default.of(unset), meaning);
    }
}
