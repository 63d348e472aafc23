package io.muster;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The part of {@link ConfigKeys} that secures connections, with the rules for combining the keys. */
final class SecurityKeys {
    static final ConfigKeys.Key SECRET = key(
            "muster.auth.secret",
            ConfigKeys.Type.TEXT,
            "Secret that all members share, at least 32 characters. It enables mutual"
                    + " authentication and TLS; see [Security](security.md).");
    static final ConfigKeys.Key SECONDARY = key(
            "muster.auth.secondary-secret",
            ConfigKeys.Type.TEXT,
            "A second secret that this node accepts from peers during a rotation.");
    static final ConfigKeys.Key SECRET_FILE = key(
            "muster.auth.secret-file",
            ConfigKeys.Type.PATH,
            "File with the secret, and during a rotation the secondary secret on a second line."
                    + " Reloaded when it changes.");
    static final ConfigKeys.Key MODE = new ConfigKeys.Key(
            "muster.tls.mode",
            ConfigKeys.Type.CHOICE,
            0,
            0,
            List.of("auto", "required", "optional", "off"),
            ConfigKeys.Default.of("auto"),
            "`auto` is `required` with a secret or certificate, and `off` without. `optional`"
                    + " also allows plain connections, while a running cluster moves to TLS.");
    static final ConfigKeys.Key CERTIFICATE = key(
            "muster.tls.certificate",
            ConfigKeys.Type.PATH,
            "PEM file with this node's certificate, followed by any intermediates. It must name"
                    + " the node id. Reloaded when it changes, like the next three.");
    static final ConfigKeys.Key KEY = key(
            "muster.tls.key", ConfigKeys.Type.PATH, "PEM file with the unencrypted private key of the certificate.");
    static final ConfigKeys.Key KEYSTORE = key(
            "muster.tls.keystore",
            ConfigKeys.Type.PATH,
            "PKCS #12 file with this node's key and certificate, in place of the two PEM files.");
    static final ConfigKeys.Key CA = key(
            "muster.tls.ca",
            ConfigKeys.Type.PATH,
            "PEM or PKCS #12 file with the trusted CAs. Without it, the trusted entries of the"
                    + " keystore are used.");
    static final ConfigKeys.Key PASSWORD =
            key("muster.tls.password", ConfigKeys.Type.TEXT, "Password of the PKCS #12 files.");
    static final List<ConfigKeys.Key> ALL = Stream.of(
                    List.of(SECRET, SECONDARY, SECRET_FILE, MODE, CERTIFICATE, KEY, KEYSTORE, CA, PASSWORD),
                    TicketKeys.ALL,
                    DiscoveryKeys.ALL)
            .flatMap(List::stream)
            .toList();

    private static final List<ConfigKeys.Key> SOURCES = List.of(SECRET, SECRET_FILE, CERTIFICATE, KEYSTORE);
    private static final int SECRET_CHARS_MIN = 32;
    private static final String CREATE = "create one with 'openssl rand -hex 32'";

    private SecurityKeys() {}

    private static ConfigKeys.Key key(String name, ConfigKeys.Type type, String meaning) {
        return new ConfigKeys.Key(name, type, 0, 0, List.of(), ConfigKeys.Default.computed("none"), meaning);
    }

    /** Reports keys that are incomplete or contradict each other. No message contains a secret. */
    static void check(ConfigValues values) {
        for (ConfigKeys.Key key : List.of(SECRET, SECONDARY)) {
            String secret = values.set(key);
            if (secret != null && secret.length() < SECRET_CHARS_MIN) {
                values.error(1502, key, "has fewer than " + SECRET_CHARS_MIN + " characters: " + CREATE);
            }
        }
        List<ConfigKeys.Key> sources =
                SOURCES.stream().filter(key -> values.set(key) != null).toList();
        String mode = values.choice(MODE);
        if (sources.size() > 1) {
            values.error(1509, sources.get(1), sources.getFirst().name() + " is also set: choose one of them");
        } else if (!sources.isEmpty() && mode.equals("off")) {
            values.error(1509, MODE, "is off, but " + sources.getFirst().name() + " is set: remove one of them");
        } else if (sources.isEmpty() && (mode.equals("required") || mode.equals("optional"))) {
            values.error(1507, MODE, "'" + mode + "' needs credentials: set muster.auth.secret, or a certificate");
        } else if (sources.isEmpty() && !mode.equals("off")) {
            // A variable that was not filled in must not open the cluster.
            SOURCES.stream()
                    .filter(values::empty)
                    .forEach(key -> values.error(
                            1502,
                            key,
                            "is empty or starts with '#': give it a value, or set muster.tls.mode=off to run"
                                    + " without TLS"));
        }
        needs(values, SECONDARY, SECRET);
        needs(values, CERTIFICATE, KEY);
        needs(values, CERTIFICATE, CA);
        needs(values, KEY, CERTIFICATE);
        needs(values, CA, CERTIFICATE, KEYSTORE);
        needs(values, PASSWORD, KEYSTORE, CERTIFICATE);
        TicketKeys.check(values);
    }

    /** Returns whether the node would run without TLS although no key says so. */
    static boolean undecided(ConfigValues values) {
        return !"off".equalsIgnoreCase(values.set(MODE)) && SOURCES.stream().allMatch(key -> values.set(key) == null);
    }

    static void needs(ConfigValues values, ConfigKeys.Key key, ConfigKeys.Key... oneOf) {
        if (values.set(key) != null && Stream.of(oneOf).allMatch(other -> values.set(other) == null)) {
            values.error(
                    1509,
                    key,
                    "needs " + Stream.of(oneOf).map(ConfigKeys.Key::name).collect(Collectors.joining(" or "))
                            + ": set it too, or remove this key");
        }
    }

    /** Returns a sorted, unmodifiable copy of values by key, whose {@code toString} masks secrets. */
    static Map<String, String> masked(Map<String, String> values) {
        Map<String, String> copy = Collections.unmodifiableMap(new TreeMap<>(values));
        return new AbstractMap<>() {
            @Override
            public Set<Map.Entry<String, String>> entrySet() {
                return copy.entrySet();
            }

            @Override
            public String toString() {
                Map<String, String> shown = new TreeMap<>(copy);
                shown.replaceAll((name, value) -> isSecret(name) ? "***" : value);
                return shown.toString();
            }
        };
    }

    static boolean isSecret(String name) {
        return name.matches(".*[.-](secret|password|token|api-key|webhook-url)s?");
    }
}
