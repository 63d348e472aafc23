package io.muster.codec;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Intercepts each value that a {@link Packer} writes for a state field. */
interface Tracker {
    /** Handles a value that is not null. See {@link Shape#put(Packer, Object, Object)}. */
    void put(Packer out, Shape<Object> shape, Object value, @Nullable Object initial);

    /** Returns whether the length of what is written next must be known, so that it cannot be deferred. */
    default boolean needsPositions() {
        return false;
    }

    /** Receives the objects that a constructor puts into several fields or instances, before its class is written. */
    default void sharedInitials(List<Object> objects) {}

    /** Learns what a record holds in place of the next value, which its accessor may have copied or wrapped. */
    default void behindAccessor(@Nullable Object held) {}

    /** Learns that the next value is null in place of an {@code Optional}, which is decoded as an empty one. */
    default void nullOptional() {}

    /** Returns whether a value is an <em>occurrence</em>: a reference to an object that may need a {@link Note}. */
    static boolean isOccurrence(Shape<?> shape, Object value) {
        if (shape instanceof JsonLikeShape) {
            return value instanceof Map || value instanceof Collection;
        }
        return !(shape instanceof OptionalShape) && !shape.isPlain() && !(value instanceof Enum);
    }
}
