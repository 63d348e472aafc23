package io.muster.config;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;
import io.muster.spi.ConfigKey;
import java.util.function.BiFunction;

/**
 * A key that {@link KeyDeclarations} has built.
 *
 * @param inComponent whether a component of {@link MusterConfig} other than {@code beans} holds the value
 */
record DeclaredKey<T>(
        ConfigKeys.Key definition, boolean inComponent, BiFunction<MusterConfig, ConfigKeys.Key, T> reader)
        implements ConfigKey<T> {
    @Override
    public T valueIn(MusterConfig config) {
        return reader.apply(config, definition);
    }

    @Override
    public String toString() {
        return name();
    }
}
