package io.muster.service.collection;

import java.util.Map;

/**
 * What a watcher of a map or set receives.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public sealed interface Change<K, V> {
    /** {@return the version of the collection after this change; the changes of one operation share it} */
    long version();

    /**
     * The whole content, which replaces what the watcher knows. It comes first, and again after every gap.
     *
     * @param <K> the key type
     * @param <V> the value type
     * @param content an unmodifiable copy
     * @param version the version of the content
     */
    record Reset<K, V>(Map<K, V> content, long version) implements Change<K, V> {}

    /**
     * A key was added, or its value was replaced.
     *
     * @param <K> the key type
     * @param <V> the value type
     * @param key the key
     * @param value the new value
     * @param version the version after the change
     */
    record Put<K, V>(K key, V value, long version) implements Change<K, V> {}

    /**
     * A key was removed.
     *
     * @param <K> the key type
     * @param <V> the value type
     * @param key the key
     * @param value its last value
     * @param expired whether its time to live had passed
     * @param version the version after the change
     */
    record Removed<K, V>(K key, V value, boolean expired, long version) implements Change<K, V> {}
}
