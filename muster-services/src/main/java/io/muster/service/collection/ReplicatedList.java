package io.muster.service.collection;

import java.util.List;
import java.util.Optional;

/**
 * A list that all nodes share. Operations at either end and {@code get} take constant time; an insertion or removal
 * elsewhere moves the elements on its shorter side. {@code addAll} and {@code clear} are atomic. Iteration, searches,
 * sorting and sublists use several operations, so they can miss or repeat an element that others move meanwhile.
 *
 * @param <E> the element type
 */
public interface ReplicatedList<E> extends List<E>, ReplicatedObject<ReplicatedList<E>> {
    /** {@return the first element, which is removed; empty if the list is empty} */
    Optional<E> pollFirst();

    /** {@return the last element, which is removed; empty if the list is empty} */
    Optional<E> pollLast();

    /**
     * Exchanges two elements.
     *
     * @param first the index of one
     * @param second the index of the other
     * @throws IndexOutOfBoundsException if an index is not in the list
     */
    void swap(int first, int second);

    /**
     * Removes all elements from an index on.
     *
     * @param size the largest size to keep
     */
    void truncate(int size);
}
