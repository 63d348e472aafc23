package io.muster.service.management.internal;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.stream.Stream;

/** Identifies callers by bearer token or by the container's roles. */
final class Access {
    private final List<byte[]> admins;
    private final List<byte[]> monitors;

    /** A caller without a role has the level {@code NONE}. */
    record Caller(String name, Level level, boolean byToken) {}

    /** Each level includes the previous ones. */
    enum Level {
        NONE,
        MONITOR,
        ADMIN
    }

    Access(MusterConfig config) {
        admins = digests(config, "muster.management.admin-token");
        monitors = digests(config, "muster.management.monitor-token");
    }

    private static List<byte[]> digests(MusterConfig config, String key) {
        return config.text(ConfigKeys.named(key)).stream()
                .flatMap(text -> Stream.of(text.split("[\\s,]+", -1)))
                .filter(token -> !token.isEmpty())
                .map(Access::digest)
                .toList();
    }

    /** Digests have one length, so the time of a comparison tells nothing about a token. */
    private static byte[] digest(String token) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** Returns the position of a token from 1, or 0. */
    private static int find(List<byte[]> known, byte[] presented) {
        int found = 0;
        for (int i = 0; i < known.size(); i++) {
            found = MessageDigest.isEqual(known.get(i), presented) ? i + 1 : found;
        }
        return found;
    }

    Caller identify(ApiRequest request) {
        String header = request.header("Authorization");
        if (header.regionMatches(true, 0, "Bearer ", 0, 7)) {
            byte[] presented = digest(header.substring(7).strip());
            int admin = find(admins, presented);
            int monitor = find(monitors, presented);
            if (admin > 0) {
                return new Caller("admin token " + admin, Level.ADMIN, true);
            } else if (monitor > 0) {
                return new Caller("monitor token " + monitor, Level.MONITOR, true);
            }
        }
        if (request.user() == null) {
            return new Caller("anonymous", Level.NONE, false);
        }
        Level level = request.inRole().test("muster-admin")
                ? Level.ADMIN
                : request.inRole().test("muster-monitor") ? Level.MONITOR : Level.NONE;
        return new Caller("user " + request.user(), level, false);
    }

    static void check(Caller caller, ApiRequest request) {
        boolean change = !request.method().equals("GET");
        if (caller.level() == Level.NONE && request.user() == null) {
            throw new Rejection(
                    401,
                    "the request has no valid credentials: send 'Authorization: Bearer' with the value of"
                            + " muster.management.admin-token or muster.management.monitor-token,"
                            + " or sign in with the role muster-admin or muster-monitor");
        }
        if (caller.level() == Level.NONE || (change && caller.level() != Level.ADMIN)) {
            throw new Rejection(403, caller.name() + " lacks the role " + (change ? "muster-admin" : "muster-monitor"));
        }
        // A browser adds cookies and passwords to any site's form, but a form cannot set a header.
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
