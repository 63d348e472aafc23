package io.muster.service.management.internal;

import java.io.InputStream;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request below {@code /muster}.
 *
 * @param method the HTTP method
 * @param path the path after {@code /muster/}
 * @param query the undecoded query, or the empty string
 * @param headers looks up a header, ignoring case
 * @param body the body, which is read only for an authorized caller
 * @param user the name of the user whom the container has authenticated, or null
 * @param inRole tests the container's roles of that user
 */
public record ApiRequest(
        String method,
        String path,
        String query,
        Function<String, @Nullable String> headers,
        InputStream body,
        @Nullable String user,
        Predicate<String> inRole) {
    String header(String name) {
        return Objects.requireNonNullElse(headers.apply(name), "").strip();
    }

    /** Returns the path as the router and the access rules see it. */
    String route() {
        return path.replaceAll("/$", "");
    }
}
