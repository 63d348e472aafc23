package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures the data directory and the log. */
final class StorageKeys {
    /** {@code muster.data.dir}. */
    static final ConfigKeys.Key DATA_DIR = key(
            "muster.data.dir",
            ConfigKeys.Type.PATH,
            0,
            0,
            ConfigKeys.Default.of("./data/muster", ConfigKeys.MEMORY, "./data/muster"),
            "Data directory of this node only; locked and marked with its id. `memory:` persists" + " nothing.");

    /** {@code muster.log.fsync}. */
    static final ConfigKeys.Key LOG_FSYNC = new ConfigKeys.Key(
            "muster.log.fsync",
            ConfigKeys.Type.CHOICE,
            0,
            0,
            List.of("group", "os"),
            ConfigKeys.Default.of("group", "os", "group"),
            "`group`: one fsync for all pending writes before any is acknowledged. `os`: no"
                    + " fsync, so a power failure may lose acknowledged writes; rejected under the"
                    + " production preset.");

    /** {@code muster.log.segment-size}. */
    static final ConfigKeys.Key LOG_SEGMENT = key(
            "muster.log.segment-size",
            ConfigKeys.Type.SIZE,
            32L << 10,
            1L << 30,
            ConfigKeys.Default.of("64MiB"),
            "Size of a log file: a multiple of 4 KiB, and at least four times the command size.");

    /** {@code muster.disk.low-watermark}. Far enough from 100 that there can be room again. */
    static final ConfigKeys.Key LOW_WATERMARK = key(
            "muster.disk.low-watermark",
            ConfigKeys.Type.PERCENT,
            0,
            90,
            ConfigKeys.Default.of("5%"),
            "The node warns, but keeps running, while less than this share of the log's disk is"
                    + " free. `0%` disables the warning.");

    /** {@code muster.groups.retired}. */
    static final ConfigKeys.Key RETIRED = key(
            "muster.groups.retired",
            ConfigKeys.Type.TEXT,
            0,
            0,
            ConfigKeys.Default.of(""),
            "Comma-separated groups whose beans were permanently removed. Startup deletes their"
                    + " data, which would otherwise block log compaction. Use the same value on all" + " members.");

    private StorageKeys() {}

    private static ConfigKeys.Key key(
            String name, ConfigKeys.Type type, long low, long high, ConfigKeys.Default unset, String meaning) {
        return new ConfigKeys.Key(name, type, low, high, List.of(), unset, meaning);
    }
}
