package io.muster.spi;

import io.muster.ConfigKeys;
import io.muster.MusterConfig;

/**
 * A configuration key with the Java type of its value, for {@link MusterConfig#get}. Each module of Muster declares the
 * keys that it reads.
 *
 * @param <T> the type of the value; an {@link java.util.Optional} if the key may have none
 */
public interface ConfigKey<T> {
    /** {@return the syntax, range, default and description of this key} */
    ConfigKeys.Key definition();

    /** {@return the full name of this key} */
    default String name() {
        return definition().name();
    }

    /**
     * {@return the value of this key in a configuration, or its default}
     *
     * @param config the configuration
     */
    T valueIn(MusterConfig config);
}
