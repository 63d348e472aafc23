package io.muster.service.management.internal;

import io.muster.DeploymentRejectedException;
import io.muster.MusterConfig;
import io.muster.auth.JwtException;
import io.muster.auth.JwtRules;
import io.muster.auth.JwtVerifier;
import io.muster.codes.ServiceCodes;
import io.muster.service.internal.Names;
import io.muster.service.internal.config.ServiceKeys;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns JSON Web Tokens into grants, as configured by the properties {@code muster.management.jwt.*}. */
record JwtTokens(JwtVerifier verifier, String rolesClaim) {
    private static final String PREFIX = "muster.management.jwt.";

    /** Reads the configuration, or returns null if JSON Web Tokens are not configured. */
    static @Nullable JwtTokens of(MusterConfig config) {
        Optional<Path> keys = config.get(ServiceKeys.MANAGEMENT_JWT_KEYS);
        List<String> issuers = list(config.get(ServiceKeys.MANAGEMENT_JWT_ISSUER));
        List<String> audiences = list(config.get(ServiceKeys.MANAGEMENT_JWT_AUDIENCE));
        if (keys.isEmpty() && issuers.isEmpty() && audiences.isEmpty()) {
            return null;
        }
        // Without an audience, a token for another cluster of the same issuer would be valid here.
        if (keys.isEmpty() || audiences.isEmpty()) {
            throw rejected("JSON Web Tokens need " + PREFIX + "keys and " + PREFIX + "audience: set both");
        }
        JwtRules rules =
                new JwtRules(issuers, audiences, config.get(ServiceKeys.MANAGEMENT_JWT_MAX_LIFETIME), null, false);
        try {
            return new JwtTokens(
                    new JwtVerifier(PREFIX + "keys", keys.get(), rules),
                    config.get(ServiceKeys.MANAGEMENT_JWT_ROLES_CLAIM));
        } catch (JwtException e) {
            throw rejected(String.valueOf(e.getMessage()));
        }
    }

    private static List<String> list(Optional<String> values) {
        return Stream.of(values.orElse("").split(",", -1))
                .map(String::strip)
                .filter(value -> !value.isEmpty())
                .toList();
    }

    private static DeploymentRejectedException rejected(String text) {
        return new DeploymentRejectedException(List.of(ServiceCodes.TOKENS_INVALID + " " + text));
    }

    /** Throws a {@link Rejection} with 401 if the token is invalid, and with 403 if it is revoked. */
    Access.Grant verify(String token, Instant now, @Nullable TokensFile revocations) {
        JwtVerifier.Verified verified;
        try {
            verified = verifier.verify(token, now);
        } catch (JwtException e) {
            throw new Rejection(401, String.valueOf(e.getMessage()));
        }
        if (revocations != null
                && (revocations.revokes(claim(verified, "jti")) || revocations.revokes(claim(verified, "sub")))) {
            throw new Rejection(403, TokensFile.REVOKED);
        }
        if (List.of().equals(verified.claims().get("muster_nodes"))) {
            throw new Rejection(401, "the token is valid on no node: name some in its claim, or leave the claim out");
        }
        // An OAuth scope claim is one string of space-separated scopes, so it must be split.
        List<String> roles = claim(verified, rolesClaim);
        List<String> granted = rolesClaim.matches("scope|scp")
                ? List.of(String.join(" ", roles).split(" ", -1))
                : roles;
        return new Access.Grant(
                "jwt " + Names.shown(verified.subject(), 128),
                Access.Level.of(granted::contains),
                verified.expiry(),
                claim(verified, "muster_nodes"));
    }

    private static List<String> claim(JwtVerifier.Verified verified, String name) {
        return verified.claims().getOrDefault(name, List.of());
    }
}
