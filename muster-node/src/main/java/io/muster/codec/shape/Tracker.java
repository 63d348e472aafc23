package io.muster.codec.shape;

import io.muster.codec.msgpack.Packer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Intercepts each value that is written for a state field. It is the attachment of the {@link Packer}. */
public interface Tracker {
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

    /** Returns the tracker of the state field that a packer is writing, or null. */
    static @Nullable Tracker of(Packer out) {
        return (Tracker) out.attachment();
    }

    /** Writes a field or an element like {@link Shape#put(Packer, Object, Object)}, through the tracker if any. */
    static void write(Packer out, Shape<Object> shape, @Nullable Object value, @Nullable Object initial) {
        Tracker tracker = of(out);
        if (tracker == null || value == null) {
            if (tracker != null && shape instanceof OptionalShape) {
                tracker.nullOptional();
            }
            shape.put(out, value, initial);
        } else {
            tracker.put(out, shape, value, initial);
        }
    }

    /** Like {@link Packer#canWait}, but false while the tracker needs positions. */
    static boolean canWait(Packer out, int elements) {
        Tracker tracker = of(out);
        return out.canWait(elements) && (tracker == null || !tracker.needsPositions());
    }

    /** Returns whether a value is an <em>occurrence</em>: a reference to an object that may need a note. */
    static boolean isOccurrence(Shape<?> shape, Object value) {
        if (shape instanceof JsonLikeShape) {
            return value instanceof Map || value instanceof Collection;
        }
        return !(shape instanceof OptionalShape) && !shape.isPlain() && !(value instanceof Enum);
    }
}
