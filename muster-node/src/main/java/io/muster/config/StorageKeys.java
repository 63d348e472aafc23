package io.muster.config;

import io.muster.MusterConfig;
import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The configuration keys for the data directory, the log, snapshots and backup files. */
public final class StorageKeys {
    static final KeyDeclarations KEYS = new KeyDeclarations();
    private static final long SNAPSHOT_ENTRIES_DEFAULT = 100_000;
    private static final long SNAPSHOT_MEBIBYTES_DEFAULT = 256;

    public static final ConfigKey<Long> SNAPSHOT_ENTRIES = KEYS.integer("muster.snapshot.entries", 1, Integer.MAX_VALUE)
            .component(config -> config.snapshots().entries())
            .byDefault(String.valueOf(SNAPSHOT_ENTRIES_DEFAULT))
            .describe("Takes a snapshot after this many entries, or earlier if one of the next three keys triggers"
                    + " one. If it is not set, a large state can"
                    + " [wait longer](capacity.md#snapshots-of-large-states).");

    public static final ConfigKey<Long> SNAPSHOT_BYTES = KEYS.size("muster.snapshot.bytes", "64KiB", "1TiB")
            .component(config -> config.snapshots().bytes())
            .byDefault(SNAPSHOT_MEBIBYTES_DEFAULT + "MiB")
            .describe("Takes a snapshot after this many bytes of entries. If it is not set, a large state can"
                    + " [wait longer](capacity.md#snapshots-of-large-states).");

    public static final ConfigKey<Integer> SNAPSHOT_LOG_RATIO = KEYS.integer("muster.snapshot.log-ratio", 1, 1000)
            .component(config -> config.snapshots().logRatio())
            .byDefault("4")
            .describe("Takes a snapshot when the entries reach this multiple of the last snapshot's size, and at"
                    + " least 16 MiB.");

    public static final ConfigKey<Duration> SNAPSHOT_INTERVAL = KEYS.duration("muster.snapshot.interval")
            .component(config -> config.snapshots().interval())
            .byDefault("1h")
            .describe("Takes a snapshot after this time if anything has changed.");

    public static final ConfigKey<Long> SNAPSHOT_THROTTLE = KEYS.size("muster.snapshot.throttle", "64KiB", "1TiB")
            .component(config -> config.snapshots().throttle())
            .byDefault("64MiB")
            .describe("Maximum bytes per second at which a node fetches a snapshot from a peer.");

    public static final ConfigKey<Integer> SNAPSHOT_COMPRESSION = KEYS.integer("muster.snapshot.compression", 0, 9)
            .byDefault("0")
            .describe("Level at which this node [compresses its snapshot"
                    + " files](operations.md#compressing-snapshots): 0 for none, 1 (fastest) to 9 (smallest).");

    public static final ConfigKey<Long> COMPACTION_RETAIN_ENTRIES = KEYS.integer(
                    "muster.compaction.retain-entries", 0, Integer.MAX_VALUE)
            .component(config -> config.snapshots().retain())
            .byDefault("1000")
            .describe("Entries kept in the log before a snapshot, so that followers that lag slightly need no"
                    + " snapshot.");

    public static final ConfigKey<Duration> HISTORY_RETENTION = KEYS.duration("muster.history.retention", "0s", "366d")
            .byDefault("0s")
            .describe("How long this node keeps the [history](history.md) of beans and collections, within a quarter"
                    + " of the disk. With `0s`, it reaches back to the last snapshot.");

    public static final ConfigKey<Optional<Path>> DATA_DIR = KEYS.path("muster.data.dir")
            .component(config -> Optional.ofNullable(config.storage().dataDirectory()))
            .byDefault("./data/muster", "memory:", "./data/muster")
            .describe("Data directory of this node only; locked and marked with its id. `memory:` persists nothing."
                    + " In production, a new node with peers must set it.");

    public static final ConfigKey<MusterConfig.Fsync> LOG_FSYNC = KEYS.choice("muster.log.fsync", "group", "os")
            .component(config -> config.storage().fsync())
            .byDefault("group", "os", "group")
            .describe("`group`: one fsync for all pending writes before any is acknowledged. `os`: no fsync, so a"
                    + " power failure may lose acknowledged writes; rejected under the production preset.");

    public static final ConfigKey<Long> LOG_SEGMENT_SIZE = KEYS.size("muster.log.segment-size", "32KiB", "1GiB")
            .component(config -> config.storage().segmentSize())
            .byDefault("64MiB")
            .describe("Size of a log file: a multiple of 4 KiB, and at least four times the command size.");

    // The percentage of free disk space below which the node warns. The maximum is well below 100%, because free space
    // must rise above the value for the warning to clear.
    public static final ConfigKey<Integer> DISK_LOW_WATERMARK = KEYS.percent("muster.disk.low-watermark", 0, 90)
            .component(config -> config.storage().lowWatermark())
            .byDefault("5%")
            .describe("The node warns, but keeps running, while less than this share of the log's disk is free."
                    + " `0%` disables the warning.");

    public static final ConfigKey<List<String>> GROUPS_RETIRED = KEYS.text("muster.groups.retired")
            .component(config -> config.storage().retired())
            .byDefault("")
            .describe(
                    "Comma-separated groups whose beans were permanently removed. Their data blocks log compaction, and"
                            + " is deleted once all running voters list them.");

    public static final ConfigKey<Optional<String>> CODEC_JSON_TYPES = KEYS.text("muster.codec.json-types")
            .optional()
            .describe("Full names of classes, separated by commas, that are stored as if they had `@StoredAsJson`."
                    + " It must be the same on all nodes.");

    public static final ConfigKey<Optional<String>> CODEC_ACCEPT_LOSS = KEYS.text("muster.codec.accept-loss")
            .optional()
            .describe("Types of the services' values, as the error names them, that may lose elements when they are"
                    + " read; JSON properties of those values that may be discarded;"
                    + " or state fields, such as `Shop.tags,Shop.prices`, whose lost elements need no kept"
                    + " snapshot. Set it on all nodes.");

    public static final ConfigKey<Integer> BACKUP_COMPRESSION = KEYS.integer("muster.backup.compression", 0, 9)
            .byDefault("0")
            .describe("Level at which this node compresses its backups: 0 for none, 1 (fastest) to 9 (smallest).");

    public static final ConfigKey<Optional<Path>> BACKUP_KEY_FILE = KEYS.path("muster.backup.key-file")
            .optional()
            .describe("File of the keys that [encrypt and decrypt backups](backup.md#compression-and-encryption).");

    public static final ConfigKey<Optional<Path>> RESTORE_FROM = KEYS.path("muster.restore.from")
            .optional()
            .describe("Backup file that a new cluster [restores](backup.md#restoring). Set it on all nodes. A node"
                    + " that has data ignores it.");

    public static final ConfigKey<Optional<String>> RESTORE_RESUME = KEYS.text("muster.restore.resume")
            .optional()
            .describe("The code that the status shows after a restore. It [resumes the work](backup.md#copies) of that"
                    + " restore only.");

    private StorageKeys() {}

    /** Returns those of {@link #SNAPSHOT_ENTRIES} and {@link #SNAPSHOT_BYTES} that the application has set. */
    public static Set<ConfigKey<?>> explicitThresholds(MusterConfig config) {
        Set<ConfigKey<?>> set = new HashSet<>();
        if (config.snapshots().entries() != SNAPSHOT_ENTRIES_DEFAULT
                || config.beans().containsKey(SNAPSHOT_ENTRIES.name())) {
            set.add(SNAPSHOT_ENTRIES);
        }
        if (config.snapshots().bytes() != SNAPSHOT_MEBIBYTES_DEFAULT << 20
                || config.beans().containsKey(SNAPSHOT_BYTES.name())) {
            set.add(SNAPSHOT_BYTES);
        }
        return set;
    }
}
