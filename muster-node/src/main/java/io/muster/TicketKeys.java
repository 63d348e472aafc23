package io.muster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** The part of {@link ConfigKeys} for the tickets of peers, with the rules for combining the keys. */
final class TicketKeys {
    private static final String PREFIX = "muster.auth.jwt.";
    private static final ConfigKeys.Key MODE = choice(
            "muster.auth.tickets",
            "`auto` is `required` with JWT keys or a `PeerAuthenticator`, and `off` without. `optional` only reports"
                    + " peers without a valid [ticket](security.md#tickets).",
            "auto",
            "required",
            "optional",
            "off");
    private static final ConfigKeys.Key TOKEN = key(
            "token-file",
            ConfigKeys.Type.PATH,
            "File with this node's JWT. Reloaded when it changes, like the next two.");
    private static final ConfigKeys.Key KEYS = key(
            "keys-file",
            ConfigKeys.Type.PATH,
            "File with the keys that verify tokens: PEM public keys or certificates, JWKS, or HMAC secrets.");
    private static final ConfigKeys.Key CLAIMS = key(
            "claims",
            ConfigKeys.Type.TEXT,
            "Claims that a token must have, as `name=value` separated by commas. `{node}` is the peer's node id.");
    private static final List<ConfigKeys.Key> JWT = List.of(
            TOKEN,
            KEYS,
            key(
                    "revoked-file",
                    ConfigKeys.Type.PATH,
                    "File with one revoked token id (`jti`), subject or node id per line."),
            key("issuer", ConfigKeys.Type.TEXT, "Accepted issuers, separated by commas. Without it, any is accepted."),
            key(
                    "audience",
                    ConfigKeys.Type.TEXT,
                    "Accepted audiences, separated by commas. Without it, any is accepted."),
            new ConfigKeys.Key(
                    PREFIX + "subject",
                    ConfigKeys.Type.TEXT,
                    0,
                    0,
                    List.of(),
                    ConfigKeys.Default.of("{node}"),
                    "Required subject. `{node}` is the peer's node id, and `*` alone accepts any subject."),
            CLAIMS,
            duration("max-lifetime", "Longest accepted time from the issue of a token to its expiry."),
            duration("max-age", "Time after its issue at which a token counts as expired."),
            choice(PREFIX + "allow-non-expiring", "Whether a token without an expiry is accepted.", "false", "true"));
    static final List<ConfigKeys.Key> ALL =
            Stream.concat(Stream.of(MODE), JWT.stream()).toList();

    private TicketKeys() {}

    private static ConfigKeys.Key key(String name, ConfigKeys.Type type, String meaning) {
        return new ConfigKeys.Key(PREFIX + name, type, 0, 0, List.of(), ConfigKeys.Default.computed("none"), meaning);
    }

    private static ConfigKeys.Key duration(String name, String meaning) {
        return new ConfigKeys.Key(
                PREFIX + name,
                ConfigKeys.Type.DURATION,
                1_000,
                Duration.ofDays(366).toMillis(),
                List.of(),
                ConfigKeys.Default.computed("none"),
                meaning);
    }

    private static ConfigKeys.Key choice(String name, String meaning, String... choices) {
        return new ConfigKeys.Key(
                name, ConfigKeys.Type.CHOICE, 0, 0, List.of(choices), ConfigKeys.Default.of(choices[0]), meaning);
    }

    static void check(ConfigValues values) {
        if (values.choice(MODE).equals("off")) {
            return;
        }
        for (ConfigKeys.Key key : JWT) {
            // A variable that was not filled in must not switch a check off.
            String value = values.set(key);
            if (key.unset().computed() && (value == null ? values.empty(key) : value.matches("[,\\s]+"))) {
                values.error(1502, key, "is empty: give it a value, remove it, or set muster.auth.tickets=off");
            }
            if (key.unset().computed()) {
                SecurityKeys.needs(values, key, key.equals(KEYS) ? TOKEN : KEYS);
            }
        }
        for (String claim : Objects.requireNonNullElse(values.set(CLAIMS), "").split(",", -1)) {
            if (!claim.isBlank() && !claim.strip().matches("[^=]+=.+")) {
                values.error(1502, CLAIMS, "'" + ConfigText.shown(claim) + "' is not a claim: use name=value");
            }
        }
    }
}
