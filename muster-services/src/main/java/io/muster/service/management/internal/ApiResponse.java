package io.muster.service.management.internal;

import io.muster.Outcome;
import io.muster.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP response.
 *
 * @param status the status code
 * @param headers the headers, with the content type
 * @param body writes the body; the server must call it once
 */
public record ApiResponse(int status, Map<String, String> headers, Body body) {
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'";

    /** Writes a body. */
    @FunctionalInterface
    public interface Body {
        /** Writes to a stream without closing it. */
        void writeTo(OutputStream out) throws IOException;
    }

    static ApiResponse of(int status, String type, Body body) {
        return new ApiResponse(
                status,
                Map.of(
                        "Content-Type",
                        type,
                        "Cache-Control",
                        "no-store",
                        "X-Content-Type-Options",
                        "nosniff",
                        "Referrer-Policy",
                        "no-referrer",
                        "Content-Security-Policy",
                        POLICY),
                body);
    }

    static ApiResponse json(int status, @Nullable Object value) {
        byte[] bytes = Json.write(value).getBytes(StandardCharsets.UTF_8);
        return of(status, "application/json", out -> out.write(bytes));
    }

    static ApiResponse error(int status, String code, Outcome outcome, String message) {
        return error(status, new Failure(code, outcome, message));
    }

    /** Returns an error whose body has at least the members of a {@link Failure}. */
    static ApiResponse error(int status, @Nullable Object body) {
        ApiResponse response = json(status, body);
        return switch (status) {
            case 401 -> response.with("WWW-Authenticate", "Bearer realm=\"muster\"");
            case 429, 503 -> response.with("Retry-After", "1");
            default -> response;
        };
    }

    ApiResponse with(String header, String value) {
        Map<String, String> more = new TreeMap<>(headers);
        more.put(header, value);
        return new ApiResponse(status, more, body);
    }

    /**
     * The body of an error.
     *
     * @param code the error code
     * @param outcome whether a change may have taken effect
     * @param message the code, what happened, and what to do
     */
    public record Failure(String code, Outcome outcome, String message) {}
}
