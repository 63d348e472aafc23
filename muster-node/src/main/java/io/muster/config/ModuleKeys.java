package io.muster.config;

import io.muster.spi.ConfigKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of a module above {@code muster-node}. {@link OptionalModule} names the implementations. */
public interface ModuleKeys {
    /** Returns the module's configuration keys, except those whose name has a part that the user chooses. */
    List<ConfigKey<?>> keys();

    /**
     * Returns this module's configuration key for a property name that contains a user-chosen part, such as a queue
     * name. Returns null if the name matches no such key.
     */
    default @Nullable ConfigKey<?> familyKey(String name) {
        return null;
    }

    /**
     * Reports this module's settings that are invalid or contradict each other, by recording errors in {@code values}.
     */
    default void check(ConfigValues values) {}
}
