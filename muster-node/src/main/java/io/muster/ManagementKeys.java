package io.muster;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The part of {@link ConfigKeys} that configures the management API, alerts, backups and restores. */
final class ManagementKeys {
    private static final int TOKEN_CHARS_MIN = 32;

    private static final ConfigKeys.Key ADMIN = text(
            "muster.management.admin-token",
            ConfigKeys.Type.TEXT,
            "Bearer token that allows every call of the [management API](management.md),"
                    + " at least 32 characters. Separate several with commas.");
    private static final ConfigKeys.Key MONITOR = text(
            "muster.management.monitor-token", ConfigKeys.Type.TEXT, "The same for a token that allows only reading.");
    private static final ConfigKeys.Key CRON = text(
            "muster.backup.cron",
            ConfigKeys.Type.TEXT,
            "Times of [scheduled backups](backup.md#scheduled-backups) in UTC,"
                    + " such as `0 2 * * *`. Set it on all nodes.");
    private static final ConfigKeys.Key DIRECTORY = text(
            "muster.backup.directory",
            ConfigKeys.Type.PATH,
            "Directory of scheduled backups, preferably a volume that all nodes share.");

    static final List<ConfigKeys.Key> ALL = List.of(
            ADMIN,
            MONITOR,
            number(
                    "muster.management.changes-per-minute",
                    "120",
                    "Maximum rate of changes through the management API of one node."),
            range(
                    "muster.management.reads-per-minute",
                    1_000_000,
                    "Maximum rate of reads through the management API of one node; 0 for no limit."),
            text(
                    "muster.management.tokens-file",
                    ConfigKeys.Type.PATH,
                    "File of [tokens and revocations](management.md#a-tokens-file), reloaded without a restart."),
            text(
                    "muster.management.jwt.keys",
                    ConfigKeys.Type.PATH,
                    "PEM, JWKS or secrets file that verifies [management JWTs](management.md#json-web-tokens)."),
            text(
                    "muster.management.jwt.issuer",
                    ConfigKeys.Type.TEXT,
                    "Accepted issuers of those tokens, separated by commas. Any if unset."),
            text(
                    "muster.management.jwt.audience",
                    ConfigKeys.Type.TEXT,
                    "Accepted audiences of those tokens, separated by commas. Required with the keys."),
            text(
                    "muster.management.jwt.roles-claim",
                    "groups",
                    "Claim with the roles. Join the names of nested claims with dots."),
            duration("muster.management.jwt.max-lifetime", "24h", "Longest accepted lifetime of those tokens."),
            text(
                    "muster.alerts.webhook-url",
                    ConfigKeys.Type.TEXT,
                    "HTTP or HTTPS address to which this node posts [alerts](operations.md#alerts)."),
            text("muster.alerts.webhook-token", ConfigKeys.Type.TEXT, "Bearer token for that address."),
            new ConfigKeys.Key(
                    "muster.alerts.events",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.computed("failures"),
                    "Types of the events that are alerts, separated by commas."),
            number("muster.alerts.attempts", "10", "Attempts to post an alert before it is dropped."),
            range(
                    "muster.snapshot.compression",
                    9,
                    "Level at which this node [compresses its snapshot files](operations.md#compressing-snapshots):"
                            + " 0 for none, 1 (fastest) to 9 (smallest)."),
            range("muster.backup.compression", 9, "The same for the backups that this node writes."),
            text(
                    "muster.backup.key-file",
                    ConfigKeys.Type.PATH,
                    "File of the keys that [encrypt and decrypt backups](backup.md#compression-and-encryption)."),
            duration("muster.backup.target-timeout", "1h", "Time for a `BackupTarget` to store one backup."),
            CRON,
            DIRECTORY,
            number("muster.backup.keep", "7", "Number of backups that remain in the directory."),
            text(
                    "muster.restore.from",
                    ConfigKeys.Type.PATH,
                    "Backup file that a new cluster [restores](backup.md#restoring). Set it on all nodes."
                            + " A node that has data ignores it."));

    private ManagementKeys() {}

    private static ConfigKeys.Key text(String name, ConfigKeys.Type type, String meaning) {
        return new ConfigKeys.Key(name, type, 0, 0, List.of(), ConfigKeys.Default.computed("none"), meaning);
    }

    private static ConfigKeys.Key text(String name, String unset, String meaning) {
        return new ConfigKeys.Key(name, ConfigKeys.Type.TEXT, 0, 0, List.of(), ConfigKeys.Default.of(unset), meaning);
    }

    private static ConfigKeys.Key range(String name, long high, String meaning) {
        return new ConfigKeys.Key(
                name, ConfigKeys.Type.INTEGER, 0, high, List.of(), ConfigKeys.Default.of("0"), meaning);
    }

    private static ConfigKeys.Key duration(String name, String unset, String meaning) {
        long year = Duration.ofDays(366).toMillis();
        return new ConfigKeys.Key(
                name, ConfigKeys.Type.DURATION, 1, year, List.of(), ConfigKeys.Default.of(unset), meaning);
    }

    private static ConfigKeys.Key number(String name, String unset, String meaning) {
        return new ConfigKeys.Key(
                name, ConfigKeys.Type.INTEGER, 1, 100_000, List.of(), ConfigKeys.Default.of(unset), meaning);
    }

    /** Reports weak tokens and incomplete backup settings. No message contains a token. */
    static void check(ConfigValues values) {
        for (ConfigKeys.Key key : List.of(ADMIN, MONITOR)) {
            if (tokens(values, key).stream()
                    .anyMatch(token -> token.length() < TOKEN_CHARS_MIN || !token.matches("[!-~]+"))) {
                values.error(
                        1502,
                        key,
                        "a token needs at least " + TOKEN_CHARS_MIN
                                + " ASCII characters: create one with 'openssl rand -hex 32'");
            }
        }
        if (!Collections.disjoint(tokens(values, ADMIN), tokens(values, MONITOR))) {
            values.error(1509, MONITOR, "is also an admin token, which allows changes: create another");
        }
        if (values.set(CRON) != null && values.set(DIRECTORY) == null) {
            values.error(1509, CRON, "needs muster.backup.directory: set it too, or remove this key");
        }
    }

    private static List<String> tokens(ConfigValues values, ConfigKeys.Key key) {
        return Stream.of(Objects.requireNonNullElse(values.set(key), "").split("[\\s,]+", -1))
                .filter(token -> !token.isEmpty())
                .toList();
    }
}
