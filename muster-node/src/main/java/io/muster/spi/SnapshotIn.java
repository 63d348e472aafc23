package io.muster.spi;

import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The source from which a {@link io.muster.StateMachine} restores its state. Read the parts in the order and with the
 * types in which they were written to {@link SnapshotOut}. Reading a part out of order or leaving one unread fails.
 */
public interface SnapshotIn {
    /**
     * Returns whether the next part of the snapshot has the given name. Use this method for optional parts, such as
     * those that older versions of the application did not write.
     *
     * @param name the part name
     * @return true if that part is next
     */
    boolean has(String name);

    /**
     * Reads the single value stored in the named part of the snapshot.
     *
     * @param <T> the type of the value
     * @param name the part name
     * @param type class of the value
     * @return the value
     */
    <T> T value(String name, Class<T> type);

    /**
     * Reads a sequence of values from the named part of the snapshot, and passes them to a consumer one by one.
     *
     * @param <T> the type of the values
     * @param name the part name
     * @param type class of the values
     * @param each called once for each value
     */
    <T> void values(String name, Class<T> type, Consumer<? super T> each);

    /**
     * Reads key-value pairs from the named part of the snapshot, and passes them to a consumer one by one.
     *
     * @param <K> type of keys
     * @param <V> type of values
     * @param name the part name
     * @param keys class of the keys
     * @param values class of the values
     * @param each receives a key and its value
     */
    <K, V> void entries(String name, Class<K> keys, Class<V> values, BiConsumer<? super K, ? super V> each);

    /**
     * Reads a sequence of values from the named part of the snapshot into a collection, replacing its content.
     *
     * @param <T> the type of the values
     * @param name the part name
     * @param type class of the values
     * @param into the target, which is cleared first
     */
    default <T> void values(String name, Class<T> type, Collection<? super T> into) {
        into.clear();
        values(name, type, (Consumer<T>) into::add);
    }

    /**
     * Reads key-value pairs from the named part of the snapshot into a map, replacing its content.
     *
     * @param <K> type of keys
     * @param <V> type of values
     * @param name the part name
     * @param keys class of the keys
     * @param values class of the values
     * @param into the target, which is cleared first
     */
    default <K, V> void entries(String name, Class<K> keys, Class<V> values, Map<? super K, ? super V> into) {
        into.clear();
        entries(name, keys, values, (BiConsumer<K, V>) into::put);
    }
}
