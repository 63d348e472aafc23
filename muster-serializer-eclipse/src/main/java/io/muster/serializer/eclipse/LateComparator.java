package io.muster.serializer.eclipse;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** The comparator of a loaded collection, which is created before the application's comparator is known. */
final class LateComparator implements Comparator<Object> {
    private @Nullable Comparator<Object> target;

    /** Returns the application's comparator of a sorted collection; null for the natural order or another object. */
    static @Nullable Object of(Object collection) {
        Object comparator = direct(collection);
        return comparator instanceof LateComparator late ? late.target : comparator;
    }

    private static @Nullable Object direct(Object collection) {
        return switch (collection) {
            case SortedMap<?, ?> map -> map.comparator();
            case SortedSet<?> set -> set.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            default -> null;
        };
    }

    /** Takes the comparator from the end of a collection's parts if it has one, and returns the other parts. */
    @SuppressWarnings("unchecked") // It compared these elements before it was saved.
    static Object[] complete(Object collection, Object[] parts) {
        if (!(direct(collection) instanceof LateComparator late)) {
            return parts;
        }
        late.target = (Comparator<Object>) parts[parts.length - 1];
        return Arrays.copyOf(parts, parts.length - 1);
    }

    @Override
    public int compare(Object first, Object second) {
        return Objects.requireNonNull(target).compare(first, second);
    }
}
