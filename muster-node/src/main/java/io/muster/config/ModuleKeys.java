package io.muster.config;

import io.muster.spi.ConfigKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys of a module above {@code muster-node}. {@link OptionalModule} names the implementations. */
public interface ModuleKeys {
    /** Returns the module's configuration keys, except those whose name has a part that the user chooses. */
    List<ConfigKey<?>> keys();

    /** Returns the key for a name with a part that the user chooses, such as that of a queue, or null. */
    default @Nullable ConfigKey<?> familyKey(String name) {
        return null;
    }

    /** Reports values that are invalid or contradict each other. */
    default void check(ConfigValues values) {}
}
