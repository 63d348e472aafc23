package io.muster.config;

import io.muster.codes.ConfigCodes;
import io.muster.spi.ConfigKey;
import java.util.List;
import java.util.Objects;

/** Checks the combination of the keys for TLS and tickets. */
final class SecurityRules {
    private static final List<ConfigKey<?>> SOURCES = List.of(
            SecurityKeys.SECRET, SecurityKeys.SECRET_FILE, SecurityKeys.TLS_CERTIFICATE, SecurityKeys.TLS_KEYSTORE);
    private static final int SECRET_CHARS_MIN = 32;
    private static final String CREATE = "create one with 'openssl rand -hex 32'";

    private SecurityRules() {}

    /**
     * Reports TLS and authentication settings that are incomplete or contradict each other. The messages never contain
     * a secret.
     */
    static void check(ConfigValues values) {
        for (ConfigKey<?> key : List.of(SecurityKeys.SECRET, SecurityKeys.SECONDARY_SECRET)) {
            String secret = values.explicit(key);
            if (secret != null && secret.length() < SECRET_CHARS_MIN) {
                values.error(
                        ConfigCodes.BAD_VALUE, key, "has fewer than " + SECRET_CHARS_MIN + " characters: " + CREATE);
            }
        }
        List<ConfigKey<?>> sources =
                SOURCES.stream().filter(key -> values.explicit(key) != null).toList();
        String mode = values.choice(SecurityKeys.TLS_MODE);
        if (sources.size() > 1) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    sources.get(1),
                    sources.getFirst().name() + " is also set: choose one of them");
        } else if (!sources.isEmpty() && mode.equals("off")) {
            values.error(
                    ConfigCodes.INCONSISTENT,
                    SecurityKeys.TLS_MODE,
                    "is off, but " + sources.getFirst().name() + " is set: remove one of them");
        } else if (sources.isEmpty() && (mode.equals("required") || mode.equals("optional"))) {
            values.error(
                    ConfigCodes.NOT_FOR_PRODUCTION,
                    SecurityKeys.TLS_MODE,
                    "'" + mode + "' needs credentials: set muster.auth.secret, or a certificate");
        } else if (sources.isEmpty() && !mode.equals("off")) {
            // A variable that was not filled in must not open the cluster.
            SOURCES.stream()
                    .filter(values::empty)
                    .forEach(key -> values.error(
                            ConfigCodes.BAD_VALUE,
                            key,
                            "is empty or starts with '#': give it a value, or set muster.tls.mode=off to run"
                                    + " without TLS"));
        }
        values.requireOneOf(SecurityKeys.SECONDARY_SECRET, SecurityKeys.SECRET);
        values.requireOneOf(SecurityKeys.TLS_CERTIFICATE, SecurityKeys.TLS_KEY);
        values.requireOneOf(SecurityKeys.TLS_CERTIFICATE, SecurityKeys.TLS_CA);
        values.requireOneOf(SecurityKeys.TLS_KEY, SecurityKeys.TLS_CERTIFICATE);
        values.requireOneOf(SecurityKeys.TLS_CA, SecurityKeys.TLS_CERTIFICATE, SecurityKeys.TLS_KEYSTORE);
        values.requireOneOf(SecurityKeys.TLS_PASSWORD, SecurityKeys.TLS_KEYSTORE, SecurityKeys.TLS_CERTIFICATE);
        checkTickets(values);
    }

    /** Returns true if the configuration neither supplies TLS credentials nor explicitly turns TLS off. */
    static boolean lacksTlsChoice(ConfigValues values) {
        return !values.choice(SecurityKeys.TLS_MODE).equals("off")
                && SOURCES.stream().allMatch(key -> values.explicit(key) == null);
    }

    private static void checkTickets(ConfigValues values) {
        if (values.choice(SecurityKeys.TICKETS).equals("off")) {
            return;
        }
        for (ConfigKey<?> key : SecurityKeys.KEYS.all()) {
            if (!key.name().startsWith("muster.auth.jwt.")) {
                continue;
            }
            // A variable that was not filled in must not switch a check off.
            String value = values.explicit(key);
            if (key.definition().unset().computed() && (value == null ? values.empty(key) : value.matches("[,\\s]+"))) {
                values.error(
                        ConfigCodes.BAD_VALUE,
                        key,
                        "is empty: give it a value, remove it, or set muster.auth.tickets=off");
            }
            if (key.definition().unset().computed()) {
                values.requireOneOf(
                        key,
                        key.equals(SecurityKeys.JWT_KEYS_FILE)
                                ? SecurityKeys.JWT_TOKEN_FILE
                                : SecurityKeys.JWT_KEYS_FILE);
            }
        }
        for (String claim : Objects.requireNonNullElse(values.explicit(SecurityKeys.JWT_CLAIMS), "")
                .split(",", -1)) {
            if (!claim.isBlank() && !claim.strip().matches("[^=]+=.+")) {
                values.error(
                        ConfigCodes.BAD_VALUE,
                        SecurityKeys.JWT_CLAIMS,
                        "'" + ConfigText.shown(claim) + "' is not a claim: use name=value");
            }
        }
    }
}
