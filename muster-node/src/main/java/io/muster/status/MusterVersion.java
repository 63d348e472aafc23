package io.muster.status;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The version of Muster. It comes from a resource, because a merged jar has the manifest of the application. */
final class MusterVersion {
    private static final String UNKNOWN = "unknown";

    /** The version in Maven, or {@code unknown} if the application was packaged without the resource. */
    static final String CURRENT = read();

    private MusterVersion() {}

    private static String read() {
        try (InputStream in = MusterVersion.class.getResourceAsStream("version.txt")) {
            return in == null ? UNKNOWN : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException unreadable) {
            return UNKNOWN;
        }
    }
}
