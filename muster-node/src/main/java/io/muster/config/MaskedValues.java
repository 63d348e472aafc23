package io.muster.config;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** An unmodifiable map of configuration values, sorted by key, whose {@code toString} hides secrets. */
public final class MaskedValues extends AbstractMap<String, String> {
    private final Map<String, String> values;

    /** Creates a sorted copy of the given configuration values. */
    public MaskedValues(Map<String, String> values) {
        this.values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Returns whether the key with this name holds a secret, password or token. */
    public static boolean isSecret(String name) {
        return name.matches(".*[.-](secret|password|token|api-key|webhook-url)s?");
    }

    @Override
    public @Nullable String get(@Nullable Object key) {
        return key instanceof String ? values.get(key) : null;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
        return values.entrySet();
    }

    @Override
    public String toString() {
        Map<String, String> shown = new TreeMap<>(values);
        shown.replaceAll((name, value) -> isSecret(name) ? "***" : value);
        return shown.toString();
    }
}
