package io.muster.cdi.rest;

import io.muster.WriteOptions;
import io.muster.codes.NodeCodes;
import io.muster.platform.Sha256;
import jakarta.ws.rs.BadRequestException;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.SecurityContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Derives the idempotency key of a request from its user and its header. The three forms cannot meet: {@code
 * name:header}, a UUID without a colon, and a hash that begins with one.
 */
final class HeaderKey {
    private static final String HEADER = "Idempotency-Key";
    private static final Pattern VISIBLE = Pattern.compile("[ -~]+");
    private static final Pattern UUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private HeaderKey() {}

    /** Returns the key, or null without a header. It throws {@link BadRequestException} for a malformed header. */
    static @Nullable String of(ContainerRequestContext request) {
        List<String> values = request.getHeaders().get(HEADER);
        if (values == null || values.isEmpty()) {
            return null;
        }
        String user = user(request.getSecurityContext());
        try {
            return of(user, values);
        } catch (IllegalArgumentException e) {
            String body = ErrorAnswer.ofBadRequest(NodeCodes.MALFORMED_KEY, "the header " + HEADER + e.getMessage());
            throw new BadRequestException(Response.status(Response.Status.BAD_REQUEST)
                    .type(MediaType.APPLICATION_JSON_TYPE)
                    .entity(body)
                    .build());
        }
    }

    /** Returns the name of the authenticated caller, or null. */
    static @Nullable String user(@Nullable SecurityContext security) {
        Principal user = security == null ? null : security.getUserPrincipal();
        String name = user == null ? null : user.getName();
        // Helidon gives an unauthenticated caller this principal, and fails when asked for its roles.
        return name == null || name.isEmpty() || name.equals("<ANONYMOUS>") ? null : name;
    }

    static String of(@Nullable String user, List<String> values) {
        String text = values.getFirst().strip();
        // The IETF draft quotes the value.
        if (text.length() > 1 && text.startsWith("\"") && text.endsWith("\"")) {
            text = text.substring(1, text.length() - 1);
        }
        if (values.size() == 1 && user == null && UUID.matcher(text).matches()) {
            return text;
        }
        if (values.size() > 1 || text.isBlank() || !VISIBLE.matcher(text).matches()) {
            throw new IllegalArgumentException(" is empty, repeated or not printable ASCII. Send one random UUID");
        }
        if (user == null) {
            throw new IllegalArgumentException(" of an unauthenticated caller must be a UUID. Send a random one");
        }
        String key = user.replace("%", "%25").replace(":", "%3A") + ":" + text;
        return StandardCharsets.UTF_8.newEncoder().canEncode(key)
                        && key.getBytes(StandardCharsets.UTF_8).length <= WriteOptions.KEY_BYTES_MAX
                ? key
                : ":" + hash(key);
    }

    private static String hash(String key) {
        ByteBuffer chars = ByteBuffer.allocate(key.length() * Character.BYTES);
        chars.asCharBuffer().put(key);
        return HexFormat.of().formatHex(Sha256.newDigest().digest(chars.array()));
    }
}
