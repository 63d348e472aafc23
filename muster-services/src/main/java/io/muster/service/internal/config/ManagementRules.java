package io.muster.service.internal.config;

import io.muster.codes.ConfigCodes;
import io.muster.config.ConfigValues;
import io.muster.spi.ConfigKey;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks the keys of the management API and of scheduled backups. */
final class ManagementRules {
    private static final int TOKEN_CHARS_MIN = 32;

    private ManagementRules() {}

    /** Reports weak tokens and incomplete backup settings. No message contains a token. */
    static void check(ConfigValues values) {
        for (ConfigKey<?> key : List.of(ServiceKeys.MANAGEMENT_ADMIN_TOKEN, ServiceKeys.MANAGEMENT_MONITOR_TOKEN)) {
            if (tokens(values, key).stream()
                    .anyMatch(token -> token.length() < TOKEN_CHARS_MIN || !token.matches("[!-~]+"))) {
                values.error(
                        ConfigCodes.BAD_VALUE,
                        key,
                        "a token needs at least " + TOKEN_CHARS_MIN
                                + " ASCII characters: create one with 'openssl rand -hex 32'");
            }
        }
        if (!Collections.disjoint(
                tokens(values, ServiceKeys.MANAGEMENT_ADMIN_TOKEN),
                tokens(values, ServiceKeys.MANAGEMENT_MONITOR_TOKEN))) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    ServiceKeys.MANAGEMENT_MONITOR_TOKEN,
                    "is also an admin token, which allows changes: create another");
        }
        values.requireOneOf(ServiceKeys.BACKUP_CRON, ServiceKeys.BACKUP_DIRECTORY);
    }

    private static List<String> tokens(ConfigValues values, ConfigKey<?> key) {
        return Stream.of(Objects.requireNonNullElse(values.explicit(key), "").split("[\\s,]+", -1))
                .filter(token -> !token.isEmpty())
                .toList();
    }
}
