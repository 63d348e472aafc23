package io.muster.service.collection;

import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;

/**
 * Gives access to the collections by name. Obtaining one does not contact the cluster. The first write stores its kind
 * and the simple names of its types, and other uses of the name are refused until it is empty.
 *
 * <p>Keys are strings, integers, booleans, enums, UUIDs or records of these. Values are of any type that a replicated
 * bean can hold. Neither may be null. All methods throw {@link IllegalArgumentException} for a wrong name or type. This
 * interface is thread-safe.
 */
public interface ReplicatedCollections {
    /** Returns a map. */
    <K, V> ReplicatedMap<K, V> map(String name, Class<K> keyType, Class<V> valueType);

    /** Returns a set. */
    <E> ReplicatedSet<E> set(String name, Class<E> elementType);

    /** Returns a list. */
    <E> ReplicatedList<E> list(String name, Class<E> elementType);

    /** Returns a priority queue. */
    <K, V> ReplicatedPriorityQueue<K, V> priorityQueue(String name, Class<K> keyType, Class<V> valueType);

    /** Returns a reference. */
    <T> ReplicatedRef<T> ref(String name, Class<T> type);

    /** Returns a value that can be set once. */
    <T> ReplicatedOnce<T> once(String name, Class<T> type);

    /** Returns a counter. */
    ReplicatedCounter counter(String name);

    /** Returns a queue with acknowledgements. */
    <E> ReplicatedQueue<E> queue(String name, Class<E> elementType);

    /** Returns a multimap. Its values must be of a type that a key can have. */
    <K, V> ReplicatedMultimap<K, V> multimap(String name, Class<K> keyType, Class<V> valueType);

    /** Returns a source of ordered ids. All names draw from the same source. */
    IdSequence idSequence(String name);

    /** Returns a latch. */
    ClusterLatch latch(String name);

    /** Returns a barrier. */
    ClusterBarrier barrier(String name);

    /**
     * Returns a collection by its full generic type, for values such as {@code List<String>}.
     *
     * @param name the name of the collection
     * @param type such as {@code ReplicatedMap<String, List<String>>}, from a field or a type literal
     * @return an instance of that type
     */
    ReplicatedObject<?> of(String name, Type type);

    /**
     * Removes all content under a name, whatever its kind and types.
     *
     * @param name the name of the collection
     */
    void delete(String name);

    /**
     * Restricts a name to the nodes whose ticket has a claim, in addition to its earlier restrictions. The calling node
     * must have all these claims. The restriction is stored, and outlasts the content of the collection.
     *
     * <p>This guards against mistakes and keeps nothing secret: every member still stores a replica.
     *
     * <p>A {@code LOCAL} read follows the restrictions that its replica has applied.
     *
     * @param name the name of the collection
     * @param claim the name of the claim, 1 to 255 characters
     * @param value a value that the claim must have, 1 to 255 characters
     */
    void restrict(String name, String claim, String value);

    /** Removes all restrictions of a name. The calling node must have their claims. */
    void unrestrict(String name);

    /** Returns the values that a name requires of each claim. Any node may ask. */
    Map<String, List<String>> restrictions(String name);
}
