package io.muster;

import java.util.List;

/** The part of {@link ConfigKeys} that configures the deployment checks of replicated beans. */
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

    private CheckKeys() {}
}
