package io.muster.service.management.internal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Calls the management API of a node without HTTP, as a signed-in administrator. */
record AdminCalls(ManagementApi api) {
    /** A response. */
    record Answer(int status, String body) {
        /** Checks the status and a part of the body. */
        void is(int expected, String part) {
            assertTrue(status == expected && body.contains(part), this::toString);
        }
    }

    Answer get(String target) {
        return read(open("GET", target, ""));
    }

    Answer post(String target, String body) {
        return read(open("POST", target, body));
    }

    ApiResponse open(String method, String target, String body) {
        String[] parts = (target + "?").split("\\?", -1);
        return api.handle(new ApiRequest(
                method,
                parts[0],
                parts[1],
                Map.of("Muster-Request", "1")::get,
                new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)),
                "ada",
                "muster-admin"::equals));
    }

    static Answer read(ApiResponse response) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            response.body().writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Answer(response.status(), out.toString(StandardCharsets.UTF_8));
    }
}
