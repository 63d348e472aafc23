package io.muster.release;

import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import java.util.Locale;

/**
 * The value of {@code muster.release}.
 *
 * @param enabled whether this node asks for releases; once one has opened, every node takes part
 * @param text what the value adds to the fingerprint of the code
 */
public record ReleaseKey(boolean enabled, String text) {
    /** Reads {@code muster.release}. Words such as "true" and "false" mean {@code auto} and {@code off}. */
    public static ReleaseKey of(MusterConfig config) {
        String value = config.get(RuntimeKeys.RELEASE).orElse("").strip();
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "off", "false", "no", "none", "disabled" -> new ReleaseKey(false, "");
            case "", "auto", "on", "true", "yes", "enabled" -> new ReleaseKey(true, "");
            default -> new ReleaseKey(true, value);
        };
    }
}
