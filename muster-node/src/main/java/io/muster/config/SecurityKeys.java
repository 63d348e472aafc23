package io.muster.config;

import io.muster.spi.ConfigKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The configuration keys for TLS and the authentication of peers. */
public final class SecurityKeys {
    static final KeyDeclarations KEYS = new KeyDeclarations();

    public static final ConfigKey<Optional<String>> SECRET = KEYS.text("muster.auth.secret")
            .optional()
            .describe("Secret that all members share, at least 32 characters. It enables mutual authentication and"
                    + " TLS; see [Security](security.md).");

    public static final ConfigKey<Optional<String>> SECONDARY_SECRET = KEYS.text("muster.auth.secondary-secret")
            .optional()
            .describe("A second secret that this node accepts from peers during a rotation.");

    public static final ConfigKey<Optional<Path>> SECRET_FILE = KEYS.path("muster.auth.secret-file")
            .optional()
            .describe("File with the secret, and during a rotation the secondary secret on a second line. Reloaded"
                    + " when it changes.");

    public static final ConfigKey<String> TLS_MODE = KEYS.choice(
                    "muster.tls.mode", "auto", "required", "optional", "off")
            .byDefault("auto")
            .describe("`auto` is `required` with a secret or certificate, and keeps the node on loopback without."
                    + " `off` opens the port to any process. `optional` also allows plain connections, while a"
                    + " running cluster moves to TLS.");

    public static final ConfigKey<Optional<Path>> TLS_CERTIFICATE = KEYS.path("muster.tls.certificate")
            .optional()
            .describe("PEM file with this node's certificate, followed by any intermediates. It must name the node"
                    + " id. Reloaded when it changes, like the next three.");

    public static final ConfigKey<Optional<Path>> TLS_KEY = KEYS.path("muster.tls.key")
            .optional()
            .describe("PEM file with the unencrypted private key of the certificate.");

    public static final ConfigKey<Optional<Path>> TLS_KEYSTORE = KEYS.path("muster.tls.keystore")
            .optional()
            .describe("PKCS #12 file with this node's key and certificate, in place of the two PEM files.");

    public static final ConfigKey<Optional<Path>> TLS_CA = KEYS.path("muster.tls.ca")
            .optional()
            .describe("PEM or PKCS #12 file with the trusted CAs. Without it, the trusted entries of the keystore"
                    + " are used.");

    public static final ConfigKey<Optional<String>> TLS_PASSWORD =
            KEYS.text("muster.tls.password").optional().describe("Password of the PKCS #12 files.");

    public static final ConfigKey<String> TICKETS = KEYS.choice(
                    "muster.auth.tickets", "auto", "required", "optional", "off")
            .byDefault("auto")
            .describe("`auto` is `required` with JWT keys or a `PeerAuthenticator`, and `off` without. `optional`"
                    + " only reports peers without a valid [ticket](security.md#tickets).");

    public static final ConfigKey<Optional<Path>> JWT_TOKEN_FILE = KEYS.path("muster.auth.jwt.token-file")
            .optional()
            .describe("File with this node's JWT. Reloaded when it changes, like the next two.");

    public static final ConfigKey<Optional<Path>> JWT_KEYS_FILE = KEYS.path("muster.auth.jwt.keys-file")
            .optional()
            .describe("File with the keys that verify tokens: PEM public keys or certificates, JWKS, or HMAC"
                    + " secrets.");

    public static final ConfigKey<Optional<Path>> JWT_REVOKED_FILE = KEYS.path("muster.auth.jwt.revoked-file")
            .optional()
            .describe("File with one revoked token id (`jti`), subject or node id per line.");

    public static final ConfigKey<Optional<String>> JWT_ISSUER = KEYS.text("muster.auth.jwt.issuer")
            .optional()
            .describe("Accepted issuers, separated by commas. Without it, any is accepted.");

    public static final ConfigKey<Optional<String>> JWT_AUDIENCE = KEYS.text("muster.auth.jwt.audience")
            .optional()
            .describe("Accepted audiences, separated by commas. Without it, any is accepted.");

    public static final ConfigKey<String> JWT_SUBJECT = KEYS.text("muster.auth.jwt.subject")
            .byDefault("{node}")
            .describe("Required subject. `{node}` is the peer's node id, and `*` alone accepts any subject.");

    public static final ConfigKey<Optional<String>> JWT_CLAIMS = KEYS.text("muster.auth.jwt.claims")
            .optional()
            .describe("Claims that a token must have, as `name=value` separated by commas. `{node}` is the peer's"
                    + " node id.");

    public static final ConfigKey<Optional<Duration>> JWT_MAX_LIFETIME = KEYS.duration(
                    "muster.auth.jwt.max-lifetime", "1s", "366d")
            .optional()
            .describe("Longest accepted time from the issue of a token to its expiry.");

    public static final ConfigKey<Optional<Duration>> JWT_MAX_AGE = KEYS.duration(
                    "muster.auth.jwt.max-age", "1s", "366d")
            .optional()
            .describe("Time after its issue at which a token counts as expired.");

    public static final ConfigKey<Boolean> JWT_ALLOW_NON_EXPIRING = KEYS.flag("muster.auth.jwt.allow-non-expiring")
            .byDefault("false")
            .describe("Whether a token without an expiry is accepted.");

    private SecurityKeys() {}
}
