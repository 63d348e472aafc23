package io.muster;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The part of {@link ConfigKeys} that configures the management API, scheduled backups and restores. */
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
