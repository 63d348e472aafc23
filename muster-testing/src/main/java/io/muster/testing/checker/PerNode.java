package io.muster.testing.checker;

import java.util.Arrays;
import java.util.function.Supplier;

/**
 * A small map from node key to value. It searches linearly, because there are few nodes and a {@code Map} would box the
 * key on every lookup.
 *
 * @param <T> type of the values
 */
final class PerNode<T> {
    private final Supplier<T> initial;
    private long[] keys = new long[0];
    private Object[] values = new Object[0];
    // Caches the last position, because consecutive lookups usually concern the same node.
    private int latest;

    /** Creates a map that initializes each node's value from the supplier. */
    PerNode(Supplier<T> initial) {
        this.initial = initial;
    }

    @SuppressWarnings("unchecked")
    T of(NodeView node) {
        int place = place(node.key());
        return (T) values[place];
    }

    /** Replaces the value stored for a node with a new initial value, and returns the new value. */
    T reset(NodeView node) {
        T fresh = initial.get();
        int place = place(node.key());
        values[place] = fresh;
        return fresh;
    }

    private int place(long key) {
        if (latest < keys.length && keys[latest] == key) {
            return latest;
        }
        for (int i = 0; i < keys.length; i++) {
            if (keys[i] == key) {
                latest = i;
                return i;
            }
        }
        keys = Arrays.copyOf(keys, keys.length + 1);
        values = Arrays.copyOf(values, keys.length);
        keys[keys.length - 1] = key;
        values[keys.length - 1] = initial.get();
        return keys.length - 1;
    }
}
