package io.muster.config;

import io.muster.codes.ConfigCodes;
import java.util.List;

/**
 * The table of the keys that Muster no longer has.
 *
 * <p>A value that has become the only behavior is accepted with one line in the log, because generated projects set
 * such values. Any other value is refused, because the program expects a behavior that is gone.
 */
final class RetiredSettings {
    /**
     * A retired key.
     *
     * @param only the value that has become the only behavior
     * @param step what a program with another value must change, as in {@code CHANGELOG.md}
     */
    private record Setting(String key, String only, String step) {}

    private static final List<Setting> TABLE = List.of(
            new Setting(
                    "muster.exceptions",
                    "original",
                    "Catch the exception that the method throws, instead of ApplicationFailedException or"
                            + " MusterException"),
            new Setting(
                    "muster.idempotency.second-write",
                    "error",
                    "Give a second write in the block of a key its own key, or call it inside"
                            + " CallOptions.withoutKey()"),
            new Setting(
                    "muster.workflow.verify",
                    "true",
                    "Fix or terminate the executions that Workflows.verify() reports"));

    private RetiredSettings() {}

    /** Returns whether a name is a retired key, or the environment variable of one. */
    static boolean contains(String name) {
        return TABLE.stream()
                .anyMatch(setting -> name.equals(setting.key) || name.equals(ConfigValues.variable(setting.key)));
    }

    /** Reports each retired key that is set. */
    static void check(ConfigValues values) {
        for (Setting setting : TABLE) {
            String raw = values.lookup(setting.key);
            String value = raw == null ? "" : PlainText.of(raw);
            if (ConfigText.choice(value, List.of(setting.only)) != null) {
                values.warning(
                        ConfigCodes.RETIRED,
                        setting.key,
                        "is retired, because '" + setting.only + "' is now the only behavior. Remove the key");
            } else if (!value.isEmpty()) {
                values.error(
                        ConfigCodes.RETIRED,
                        setting.key,
                        "is retired, and '" + ConfigText.shown(value) + "' is no longer supported. " + setting.step
                                + ". Then remove the key; see CHANGELOG.md");
            }
        }
    }
}
