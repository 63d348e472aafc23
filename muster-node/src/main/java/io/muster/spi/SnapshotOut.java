package io.muster.spi;

import java.util.Map;

/**
 * The destination to which a {@link io.muster.StateMachine} writes its state as named parts. Output is streamed to
 * disk, so writing needs far less memory than the state occupies.
 *
 * <p>The supported types are those of commands and results: strings, numbers, {@code java.time} types, enums, records
 * and sealed interfaces. Wrap a generic type such as {@code List<Line>} in a record, because a {@code Class} has no
 * type arguments. Null is not allowed: omit the part and test for it with {@link SnapshotIn#has}.
 *
 * <p>Replicas that have applied the same commands must write the same parts with the same content.
 */
public interface SnapshotOut {
    /**
     * Writes one value as a named part of the snapshot.
     *
     * @param <T> the type of the value
     * @param name the part name
     * @param type class of the value
     * @param value the value
     */
    <T> void value(String name, Class<T> type, T value);

    /**
     * Writes a sequence of values as a named part of the snapshot.
     *
     * @param <T> the type of the values
     * @param name the part name
     * @param type class of the values
     * @param values the values, which may be produced lazily
     */
    <T> void values(String name, Class<T> type, Iterable<? extends T> values);

    /**
     * Writes the entries of a map as a named part of the snapshot.
     *
     * @param <K> type of keys
     * @param <V> type of values
     * @param name the part name
     * @param keys class of the keys
     * @param values class of the values
     * @param map the map
     */
    <K, V> void entries(String name, Class<K> keys, Class<V> values, Map<? extends K, ? extends V> map);
}
