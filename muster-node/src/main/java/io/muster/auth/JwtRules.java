package io.muster.auth;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a token must satisfy besides its signature.
 *
 * @param issuers the accepted values of {@code iss}; empty for any
 * @param audiences the accepted values of {@code aud}; empty for any
 * @param maxLifetime the longest time from {@code iat}, or from now if it is absent, to {@code exp}; null for any
 * @param maxAge how long after {@code iat} a token is accepted; null for no limit
 * @param allowNonExpiring whether {@code exp} may be absent
 */
public record JwtRules(
        List<String> issuers,
        List<String> audiences,
        @Nullable Duration maxLifetime,
        @Nullable Duration maxAge,
        boolean allowNonExpiring) {
    /**
     * How far in the future a token's start time may be, to allow for an issuer whose clock is ahead. The expiry time
     * is checked without such a tolerance.
     */
    private static final Duration SKEW = Duration.ofMinutes(1);

    private static final double SECONDS_MAX = 253_402_300_800.0; // the year 10000

    /** Creates rules with unmodifiable copies of the accepted issuers and audiences. */
    public JwtRules {
        issuers = List.copyOf(issuers);
        audiences = List.copyOf(audiences);
    }

    /** Checks a token's claims against these rules, and returns the time at which the token ceases to be valid. */
    Instant check(Map<String, List<String>> claims, Instant now) throws JwtException {
        require(claims, "iss", issuers);
        require(claims, "aud", audiences);
        Instant issued = time(claims, "iat");
        requirePast(issued, now);
        requirePast(time(claims, "nbf"), now);
        Instant stated = time(claims, "exp");
        if (stated == null && !allowNonExpiring) {
            throw new JwtException("the token has no claim 'exp': issue one that expires");
        }
        Instant expiry = stated == null ? Instant.MAX : stated;
        if (!now.isBefore(expiry)) {
            throw new JwtException("the token expired at " + expiry + ": renew it, or correct the clock");
        }
        if (maxLifetime != null && expiry.isAfter((issued == null ? now : issued).plus(maxLifetime))) {
            throw new JwtException("the token's lifetime exceeds " + maxLifetime + ": issue a shorter one");
        }
        if (maxAge == null) {
            return expiry;
        }
        if (issued == null) {
            throw new JwtException("the token has no claim 'iat', so its age is unknown: issue one that has it");
        }
        Instant tooOld = issued.plus(maxAge);
        if (!now.isBefore(tooOld)) {
            throw new JwtException("the token is older than " + maxAge + ": renew it");
        }
        return tooOld.isBefore(expiry) ? tooOld : expiry;
    }

    /** Checks that a claim has one of the accepted values. An empty list accepts anything. */
    static void require(Map<String, List<String>> claims, String name, List<String> accepted) throws JwtException {
        List<String> values = claims.getOrDefault(name, List.of());
        if (!accepted.isEmpty() && Collections.disjoint(values, accepted)) {
            throw new JwtException("the token's claim '" + name + "' is "
                    + (values.isEmpty() ? "missing" : JwtVerifier.quote(String.join(", ", values)))
                    + ": issue one with " + JwtVerifier.quote(String.join("' or '", accepted)));
        }
    }

    private static void requirePast(@Nullable Instant start, Instant now) throws JwtException {
        if (start != null && start.isAfter(now.plus(SKEW))) {
            throw new JwtException("the token is not valid before " + start + ": wait, or correct the clock");
        }
    }

    private static @Nullable Instant time(Map<String, List<String>> claims, String name) throws JwtException {
        List<String> values = claims.get(name);
        if (values == null) {
            return null;
        }
        String text = String.join(",", values);
        if (!text.matches("\\d+(\\.\\d+)?(E\\+\\d+)?") || Double.parseDouble(text) > SECONDS_MAX) {
            throw new JwtException("the token's claim '" + name + "' is not a time: use seconds since 1970");
        }
        return Instant.ofEpochMilli(Math.round(Double.parseDouble(text) * 1000));
    }
}
