package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures the deployment checks of beans and their types. */
final class CheckKeys {
    /** {@code muster.checks.determinism}. */
    static final ConfigKeys.Key DETERMINISM = new ConfigKeys.Key(
            "muster.checks.determinism",
            ConfigKeys.Type.CHOICE,
            0,
            0,
            List.of("error", "warn"),
            ConfigKeys.Default.of("error"),
            "Effect of a `@Write` whose state or result is not deterministic: `error` fails deployment, `warn` logs"
                    + " it.");

    /** {@code muster.codec.json-types}. */
    static final ConfigKeys.Key JSON_TYPES = new ConfigKeys.Key(
            "muster.codec.json-types",
            ConfigKeys.Type.TEXT,
            0,
            0,
            List.of(),
            ConfigKeys.Default.computed("none"),
            "Full names of classes, separated by commas, that are stored as if they had `@StoredAsJson`. It must be"
                    + " the same on all nodes.");

    private CheckKeys() {}
}
