package io.muster.service.management.internal;

import io.muster.MusterConfig;
import io.muster.MusterNode;
import io.muster.Preset;
import io.muster.auth.JwtVerifier;
import io.muster.config.ConfigText;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Names;
import io.muster.service.internal.config.ServiceKeys;
import io.muster.service.internal.operations.Operation;
import io.muster.service.internal.problems.Findings;
import io.muster.service.internal.problems.ProblemKind;
import io.muster.service.internal.problems.ProblemSource;
import io.muster.spi.ConfigKey;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Identifies callers by bearer token or by the container's roles. */
final class Access implements ProblemSource {
    private static final Duration EXPIRY_NOTICE = Duration.ofDays(7);
    private static final Map<String, Level> LEVELS = Stream.of(Operation.values())
            .map(Operation::declaration)
            .collect(Collectors.toUnmodifiableMap(
                    each -> each.method() + " " + each.path(),
                    each -> Level.valueOf(each.role().name())));

    private static final String NO_CREDENTIALS =
            "the request has no valid credentials: send 'Authorization: Bearer' with the value of"
                    + " muster.management.admin-token or muster.management.monitor-token,"
                    + " or sign in with the role muster-admin or muster-monitor";

    private final MusterNode node;
    private final Optional<String> developmentToken;
    private final @Nullable TokensFile file;
    private final @Nullable JwtTokens jwts;
    private final List<byte[]> admins;
    private final List<byte[]> monitors;

    /**
     * An identified caller. The level is {@code NONE} without a role, and {@code refusal} says why the credentials are
     * not valid, or is null.
     */
    record Caller(
            String name,
            Level level,
            boolean byToken,
            @Nullable String refusal) {
        Caller(String name, Level level, boolean byToken) {
            this(name, level, byToken, null);
        }
    }

    /** What a token allows, until when, and on which nodes; an empty list means all. */
    record Grant(String name, Level level, Instant expiry, List<String> nodes) {}

    /** The access level of a caller. Each level includes the rights of the previous ones. */
    enum Level {
        NONE,
        MONITOR,
        OPERATOR,
        ADMIN;

        static Level of(Predicate<String> inRole) {
            return Stream.of(ADMIN, OPERATOR, MONITOR)
                    .filter(level -> inRole.test(level.role()))
                    .findFirst()
                    .orElse(NONE);
        }

        String role() {
            return "muster-" + name().toLowerCase(Locale.ROOT);
        }
    }

    Access(MusterNode node) {
        this.node = node;
        MusterConfig config = node.config();
        file = config.get(ServiceKeys.MANAGEMENT_TOKENS_FILE)
                .map(path -> new TokensFile(path, node.host()::nanoTime))
                .orElse(null);
        jwts = JwtTokens.of(config);
        Optional<String> admin = config.get(ServiceKeys.MANAGEMENT_ADMIN_TOKEN);
        monitors = digests(config.get(ServiceKeys.MANAGEMENT_MONITOR_TOKEN));
        boolean configured = admin.isPresent() || !monitors.isEmpty() || file != null || jwts != null;
        developmentToken = !configured && isForDevelopment(config) ? Optional.of(ProcessToken.VALUE) : Optional.empty();
        admins = digests(admin.or(() -> developmentToken));
    }

    /** Holds one token for the process, so that an open dashboard stays signed in through a live reload. */
    private static final class ProcessToken {
        static final String VALUE = UUID.randomUUID().toString();
    }

    static boolean isForDevelopment(MusterConfig config) {
        return config.preset() == Preset.DEVELOPMENT
                && ConfigText.loopback(config.node().host());
    }

    /** Returns the admin token of a development node that has no configured credentials. */
    Optional<String> developmentToken() {
        return developmentToken;
    }

    private static List<byte[]> digests(Optional<String> tokens) {
        return tokens.stream()
                .flatMap(text -> Stream.of(text.split("[\\s,]+", -1)))
                .filter(token -> !token.isEmpty())
                .map(Access::digest)
                .toList();
    }

    /**
     * Returns the SHA-256 of a token. All digests have the same length, so the time of a comparison reveals nothing.
     */
    static byte[] digest(String token) {
        return Bytes.sha256(token.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the 1-based position of a token's digest in {@code known}, or 0 if it is absent. */
    private static int find(List<byte[]> known, byte[] presented) {
        int found = 0;
        for (int i = 0; i < known.size(); i++) {
            found = MessageDigest.isEqual(known.get(i), presented) ? i + 1 : found;
        }
        return found;
    }

    Caller identify(ApiRequest request) {
        String refusal = NO_CREDENTIALS;
        String header = request.header("Authorization");
        if (header.regionMatches(true, 0, "Bearer ", 0, 7)) {
            String token = header.substring(7).strip();
            if (file != null && file.revokes(List.of(token))) {
                return new Caller("anonymous", Level.NONE, true, TokensFile.REVOKED);
            }
            byte[] presented = digest(token);
            int admin = find(admins, presented);
            int monitor = find(monitors, presented);
            if (admin > 0) {
                return new Caller("admin token " + admin, Level.ADMIN, true);
            } else if (monitor > 0) {
                return new Caller("monitor token " + monitor, Level.MONITOR, true);
            }
            try {
                return byGrant(token);
            } catch (Rejection e) {
                // Do not fall back to the container's user: the container may have accepted this revoked token.
                if (e.status == 403) {
                    return new Caller("anonymous", Level.NONE, true, e.getMessage());
                }
                refusal = String.valueOf(e.getMessage());
            }
        }
        if (request.user() == null) {
            return new Caller("anonymous", Level.NONE, false, refusal);
        }
        return new Caller("user " + request.user(), Level.of(request.inRole()), false);
    }

    /**
     * Identifies a caller by the tokens file or a JWT. It throws a rejection with 401 for a token that this node does
     * not know, and with 403 for one that is revoked, expired or for other nodes.
     */
    private Caller byGrant(String token) {
        Instant now = node.host().clock().instant();
        Grant grant = file == null ? null : file.find(token);
        if (grant == null && JwtVerifier.isJwt(token)) {
            if (file != null && file.revokesJwt(token)) {
                throw new Rejection(403, TokensFile.REVOKED);
            }
            grant = jwts == null ? null : jwts.verify(token, now, file);
        }
        if (grant == null) {
            throw new Rejection(401, NO_CREDENTIALS);
        } else if (!now.isBefore(grant.expiry())) {
            throw new Rejection(403, "the token expired at " + grant.expiry() + ": get another one");
        } else if (!grant.nodes().isEmpty() && !grant.nodes().contains(node.id())) {
            throw new Rejection(
                    403,
                    "the token is not valid on this node: call one of "
                            + Names.shown(grant.nodes().toString(), 200));
        }
        return new Caller(grant.name(), grant.level(), true);
    }

    @Override
    public void findProblems(Findings findings) {
        if (file != null) {
            TokensFile tokens = file;
            Instant now = node.host().clock().instant();
            findings.addOwn(
                    "tokens",
                    () -> Stream.concat(
                                    tokens.faults().stream()
                                            .map(fault ->
                                                    ProblemKind.CREDENTIALS_EXPIRING.onNode(node.id(), "", fault)),
                                    tokens.expiring(now.plus(EXPIRY_NOTICE)).stream()
                                            .map(grant -> ProblemKind.CREDENTIALS_EXPIRING.onNode(
                                                    node.id(),
                                                    grant.name(),
                                                    "it " + (grant.expiry().isAfter(now) ? "expires" : "expired")
                                                            + " at " + grant.expiry())))
                            .toList());
        }
    }

    /** Refuses a request for a feature that bypasses the application's guards, unless its key enables it. */
    static void requireEnabled(MusterNode node, ConfigKey<Boolean> key, String feature) {
        if (!node.config().get(key)) {
            throw new Rejection(
                    403, feature + " are off on node '" + node.id() + "': start it with " + key.name() + "=true");
        }
    }

    /** Returns the lowest level that may call a route. */
    static Level needed(String method, String path) {
        return LEVELS.getOrDefault(method + " " + path, method.equals("GET") ? Level.MONITOR : Level.ADMIN);
    }

    static void check(Caller caller, ApiRequest request) {
        boolean change = !request.method().equals("GET");
        if (caller.refusal() != null) {
            throw new Rejection(401, caller.refusal());
        }
        Level needed = needed(request.method(), request.route());
        if (caller.level().compareTo(needed) < 0) {
            throw new Rejection(
                    403,
                    caller.name() + " lacks the role " + (needed == Level.OPERATOR ? "muster-admin or " : "")
                            + needed.role());
        }
        // Prevents cross-site request forgery: a browser sends cookies and passwords with any site's form, but a form
        // cannot set a header.
        if (change
                && !caller.byToken()
                && (request.header("Muster-Request").isEmpty()
                        || request.header("Sec-Fetch-Site").endsWith("-site"))) {
            throw new Rejection(
                    403,
                    "a change without a token must come from this origin: send it with the header 'Muster-Request: 1'");
        }
    }
}
