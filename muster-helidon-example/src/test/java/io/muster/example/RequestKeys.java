package io.muster.example;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Names the requests of tests. An unauthenticated caller's {@code Idempotency-Key} must be a UUID. */
public final class RequestKeys {
    private RequestKeys() {}

    /** Returns the same UUID for the same name. */
    public static String of(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
