package io.muster.config;

import io.muster.spi.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The keys of the node and of all other modules. */
public final class KeyCatalog {
    private static final List<ModuleKeys> MODULES = Stream.of(OptionalModule.values())
            .map(module -> module.load(KeyCatalog.class.getClassLoader()))
            .toList();
    private static final List<ConfigKey<?>> ALL = collect();

    private KeyCatalog() {}

    private static List<ConfigKey<?>> collect() {
        List<ConfigKey<?>> keys = new ArrayList<>();
        Stream.of(ClusterKeys.KEYS, StorageKeys.KEYS, RuntimeKeys.KEYS, SecurityKeys.KEYS)
                .forEach(declared -> keys.addAll(declared.all()));
        MODULES.forEach(module -> keys.addAll(module.keys()));
        return List.copyOf(keys);
    }

    /**
     * Returns all configuration keys in the order of the manual, except those whose name has a part that the user
     * chooses.
     */
    public static List<ConfigKey<?>> all() {
        return ALL;
    }

    /**
     * Returns the configuration key with exactly this name, or empty if there is none. Keys whose name contains a
     * user-chosen part are not found.
     */
    public static Optional<ConfigKey<?>> find(String name) {
        return ALL.stream().filter(key -> key.name().equals(name)).findFirst();
    }

    /**
     * Returns the configuration key for a property name that contains a user-chosen part, such as a queue name. Returns
     * null if the name matches no such key.
     */
    public static @Nullable ConfigKey<?> familyKey(String name) {
        for (ModuleKeys module : MODULES) {
            ConfigKey<?> key = module.familyKey(name);
            if (key != null) {
                return key;
            }
        }
        return null;
    }

    /**
     * Returns the configuration keys that have no record component of their own in {@code MusterConfig}. Their values
     * are kept by name in the map {@code MusterConfig.beans()}.
     */
    static List<ConfigKey<?>> withoutComponent() {
        return ALL.stream()
                .filter(key -> !(key instanceof DeclaredKey<?> declared && declared.inComponent()))
                .toList();
    }

    /** Returns whether Muster reads a key. */
    public static boolean known(String name) {
        return find(name).isPresent() || isBeanKey(name) || familyKey(name) != null;
    }

    /** Returns whether a key configures a bean method. */
    public static boolean isBeanKey(String name) {
        return name.startsWith("muster.bean.")
                && name.matches("muster\\.bean\\.[^.]+\\.[^.]+\\.(consistency|max-staleness|timeout)");
    }

    /** Returns the setting of which a property, such as {@code muster.peers[0]}, is one element. */
    public static Optional<String> listOf(String name) {
        return !name.startsWith("muster.") || known(name)
                ? Optional.empty()
                : ALL.stream()
                        .filter(key -> ConfigLists.isElement(key, name))
                        .map(ConfigKey::name)
                        .findFirst();
    }

    static void checkModules(ConfigValues values) {
        MODULES.forEach(module -> module.check(values));
    }
}
