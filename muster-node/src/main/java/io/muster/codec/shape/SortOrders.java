package io.muster.codec.shape;

import io.muster.codec.msgpack.NotEncodableException;
import io.muster.codec.type.Containers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Detects sorted collections and maps that decoding would order differently. Outside snapshots the bytes name no
 * comparator, so the declared type decides what the reader creates.
 */
public final class SortOrders {

    private SortOrders() {}

    /** Returns whether a value is a collection or map that sorts its elements. */
    public static boolean isSorted(@Nullable Object value) {
        return value instanceof SortedSet<?> || value instanceof SortedMap<?, ?> || isHeap(value);
    }

    /** Returns whether the comparable elements or keys of a container are in their natural order. */
    static boolean ascends(Object container) {
        Collection<?> keys = container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
        return keys.stream().sorted().toList().equals(List.copyOf(keys));
    }

    private static boolean isHeap(@Nullable Object value) {
        return value instanceof PriorityQueue<?> || value instanceof PriorityBlockingQueue<?>;
    }

    /** Returns the comparator of a container, or null for the natural order. */
    public static @Nullable Comparator<?> comparator(@Nullable Object container) {
        Comparator<?> found = container instanceof PriorityBlockingQueue<?> queue
                ? queue.comparator()
                : Containers.comparator(container);
        return Comparator.naturalOrder().equals(found) ? null : found;
    }

    /**
     * Returns whether a sorted collection or map would lose its order or lookup rules if it were encoded and decoded.
     *
     * @param initial the field's initial collection or map, which the decoder will refill, or null if there is none
     */
    static boolean wouldLoseOrder(Object value, @Nullable Object initial, Class<?> declared, Containers.Kind<?> kind) {
        Comparator<?> own = comparator(value);
        if (isSorted(initial) || kind.sorted()) {
            Comparator<?> other = comparator(initial);
            // Compare by class, because each run of a constructor creates a new instance of a composed comparator.
            return own == null ? other != null : (other == null || own.getClass() != other.getClass());
        }
        if (isHeap(value)) {
            // A heap does not iterate in the order in which it is polled.
            return Queue.class.isAssignableFrom(declared);
        }
        // The declared type promises no sorting, so the iteration order and the lookups must survive.
        boolean keepsSequence = SequencedCollection.class.isAssignableFrom(kind.type())
                || SequencedMap.class.isAssignableFrom(kind.type());
        return own != null
                && (!keepsSequence || (String.CASE_INSENSITIVE_ORDER.equals(own) && kind.type() != ArrayList.class));
    }

    /** Returns the exception for a container whose sort order would be lost in encoding. */
    static NotEncodableException refusal(Object value, Class<?> declared) {
        Comparator<?> own = comparator(value);
        String type = value.getClass().getSimpleName();
        if (own == null && isHeap(value) && declared != PriorityQueue.class) {
            return new NotEncodableException(
                    "",
                    "a " + type + " would lose its order as a " + declared.getSimpleName(),
                    "Declare a PriorityQueue, or pass a sorted List");
        }
        return new NotEncodableException(
                "",
                "a " + type + " with the comparator " + name(own) + " would lose its order, because a comparator is"
                        + " not stored",
                "Copy it into a List, LinkedHashSet or LinkedHashMap and declare that type, use the natural order, or"
                        + " keep it in a field of a class whose constructor creates it with this comparator");
    }

    private static String name(@Nullable Comparator<?> comparator) {
        if (comparator == null) {
            return "Comparator.naturalOrder()";
        }
        if (comparator.equals(Comparator.reverseOrder())) {
            return "Comparator.reverseOrder()";
        }
        // The name of a lambda's class ends with an address.
        return comparator.equals(String.CASE_INSENSITIVE_ORDER)
                ? "String.CASE_INSENSITIVE_ORDER"
                : comparator.getClass().getName().replaceAll("\\$\\$Lambda.*", " (a lambda)");
    }

    /** Returns whether a decoded container iterates over the elements in the order in which they were read. */
    @SuppressWarnings("ReferenceEquality") // the elements need not implement equals
    static boolean sameSequence(List<@Nullable Object> read, Collection<Object> decoded) {
        Iterator<Object> elements = decoded.iterator();
        return read.size() == decoded.size() && read.stream().allMatch(each -> each == elements.next());
    }
}
