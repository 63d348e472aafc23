package io.muster.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.muster.MusterConfig;
import io.muster.config.SecurityKeys;
import io.muster.spi.ConfigKey;
import io.muster.spi.PeerAuthenticator;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The authenticator that the keys {@code muster.auth.jwt.*} configure. */
final class JwtAuthenticator implements PeerAuthenticator {
    private static final String PREFIX = "muster.auth.jwt.";
    private static final String TICKET = "jwt";

    private final MusterConfig config;
    private final InstantSource clock;
    private final JwtVerifier verifier;
    private final ReloadedFile<String> token;
    private final @Nullable ReloadedFile<Set<String>> revoked;
    private final List<Map.Entry<String, String>> required = new ArrayList<>();

    JwtAuthenticator(MusterConfig config, InstantSource clock) throws JwtException {
        this.config = config;
        this.clock = clock;
        JwtRules rules = new JwtRules(
                list(SecurityKeys.JWT_ISSUER),
                list(SecurityKeys.JWT_AUDIENCE),
                config.get(SecurityKeys.JWT_MAX_LIFETIME).orElse(null),
                config.get(SecurityKeys.JWT_MAX_AGE).orElse(null),
                config.get(SecurityKeys.JWT_ALLOW_NON_EXPIRING));
        this.verifier = new JwtVerifier(
                PREFIX + "keys-file", config.get(SecurityKeys.JWT_KEYS_FILE).orElseThrow(), rules);
        this.token = file(SecurityKeys.JWT_TOKEN_FILE, JwtAuthenticator::parseToken);
        this.revoked = config.get(SecurityKeys.JWT_REVOKED_FILE).isEmpty()
                ? null
                : file(SecurityKeys.JWT_REVOKED_FILE, JwtAuthenticator::parseRevoked);
        if (!config.get(SecurityKeys.JWT_SUBJECT).equals("*")) {
            required.add(Map.entry("sub", config.get(SecurityKeys.JWT_SUBJECT)));
        }
        for (String claim : list(SecurityKeys.JWT_CLAIMS)) {
            String[] parts = claim.split("\\s*=\\s*", 2);
            required.add(Map.entry(parts[0], parts[1]));
        }
    }

    static boolean isConfigured(MusterConfig config) {
        return config.get(SecurityKeys.JWT_KEYS_FILE).isPresent();
    }

    private List<String> list(ConfigKey<Optional<String>> key) {
        return Stream.of(config.get(key).orElse("").split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private <T> ReloadedFile<T> file(ConfigKey<Optional<Path>> key, ReloadedFile.Parser<T> parser) throws JwtException {
        return new ReloadedFile<>(key.name(), config.get(key).orElseThrow(), parser);
    }

    private static String parseToken(String text) throws GeneralSecurityException {
        String token = text.replaceAll("(?i)^Bearer\\s|[\\s\"]", "");
        if (!JwtVerifier.isJwt(token)) {
            throw new GeneralSecurityException("it is not a JWT; write one token of at most 16 KiB into it");
        }
        return token;
    }

    private static Set<String> parseRevoked(String text) {
        return text.lines()
                .map(line -> line.replaceFirst("(^|\\s)#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.toUnmodifiableSet());
    }

    @Override
    public Map<String, byte[]> tickets(String nodeId) {
        return Map.of(TICKET, token.get().getBytes(UTF_8));
    }

    @Override
    public Verdict authenticate(Peer peer) {
        byte[] ticket = peer.tickets().get(TICKET);
        if (ticket == null) {
            return new Refused("it has no token: set " + PREFIX + "token-file there");
        }
        try {
            JwtVerifier.Verified verified = verifier.verify(new String(ticket, UTF_8), clock.instant());
            for (Map.Entry<String, String> claim : required) {
                verified.require(claim.getKey(), claim.getValue().replace("{node}", peer.nodeId()));
            }
            List<String> names = new ArrayList<>(verified.claims().getOrDefault("jti", List.of()));
            Collections.addAll(names, verified.subject(), peer.nodeId());
            return revoked != null && !Collections.disjoint(revoked.get(), names)
                    ? new Refused("the token is revoked: issue another one, or correct " + PREFIX + "revoked-file")
                    : new Accepted(verified.expiry(), verified.claims());
        } catch (JwtException e) {
            return new Refused(String.valueOf(e.getMessage()));
        }
    }

    /** Returns a warning for each key, token or revocation file that could not be reloaded. */
    Stream<String> warnings() {
        return Stream.of(verifier.warning(), token.warning(), revoked == null ? null : revoked.warning())
                .filter(Objects::nonNull);
    }
}
