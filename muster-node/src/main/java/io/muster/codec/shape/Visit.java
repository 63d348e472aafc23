package io.muster.codec.shape;

import org.jspecify.annotations.Nullable;

/** One object and the shape or the members that encode it, as the key of a table. The object counts by identity. */
record Visit(Object shape, Object value) {
    /** The number of values from which it is cheaper to remember an object than to visit it again. */
    static final int LARGE = 16;

    @Override
    @SuppressWarnings("ReferenceEquality") // equals may follow every path through a graph
    public boolean equals(@Nullable Object other) {
        return other instanceof Visit visit && visit.value == value && visit.shape.equals(shape);
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(value);
    }
}
