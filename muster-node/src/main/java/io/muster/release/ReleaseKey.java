package io.muster.release;

import io.muster.MusterConfig;
import io.muster.config.RuntimeKeys;
import java.util.Locale;

/**
 * The value of {@code muster.release}.
 *
 * @param mode whether this node asks for releases; once one has opened, every node takes part
 * @param text what the value adds to the fingerprint of the code
 */
public record ReleaseKey(Mode mode, String text) {
    /** Whether a node asks for releases. */
    public enum Mode {
        ON,
        OFF,
        /** {@code muster.release} is not set, so only a new cluster uses releases. */
        IF_NEW
    }

    /** Reads {@code muster.release}. Words such as "true" and "false" mean {@code auto} and {@code off}. */
    public static ReleaseKey of(MusterConfig config) {
        String value = config.get(RuntimeKeys.RELEASE).orElse("").strip();
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "" -> new ReleaseKey(Mode.IF_NEW, "");
            case "off", "false", "no", "none", "disabled" -> new ReleaseKey(Mode.OFF, "");
            case "auto", "on", "true", "yes", "enabled" -> new ReleaseKey(Mode.ON, "");
            default -> new ReleaseKey(Mode.ON, value);
        };
    }
}
