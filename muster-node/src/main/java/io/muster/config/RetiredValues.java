package io.muster.config;

import java.util.List;
import java.util.Map;

/** The table of the values that a key no longer has, because its default has taken their place. */
final class RetiredValues {
    private static final Map<String, List<String>> TABLE =
            Map.of("muster.checks.determinism", List.of("strict", "strict-2"));

    private RetiredValues() {}

    static boolean contains(String key, String value) {
        return ConfigText.choice(value, TABLE.getOrDefault(key, List.of())) != null;
    }
}
