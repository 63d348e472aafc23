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

    /** Returns whether the tracker needs the byte positions of later values, so that encoding cannot be deferred. */
    default boolean needsPositions() {
        return false;
    }

    /**
     * Called before an object is written, with the containers that its constructor shares among fields or instances.
     */
    default void sharedInitials(List<Object> objects) {}

    /** Called before a record component is written, with its field's value, which the accessor may copy or wrap. */
    default void behindAccessor(@Nullable Object held) {}

    /** Called before a null {@code Optional} is written, which will be decoded as an empty one. */
    default void nullOptional() {}

    /** Returns whether the bytes are kept, and not only examined. */
    default boolean stores() {
        return false;
    }

    /** Returns whether the state is saved to undo a write, whose result is then a failure to save it. */
    default boolean undoes() {
        return false;
    }

    /** Called after the root of a graph. The values that follow are members of objects within it. */
    default void beginLinks() {}

    /** Returns the tracker of the state field that a packer is writing, or null. */
    static @Nullable Tracker of(Packer out) {
        return (Tracker) out.attachment();
    }

    /** Writes a field or an element like {@link Shape#put(Packer, Object, Object)}, through the tracker if any. */
    static void write(Packer out, Shape<Object> shape, @Nullable Object value, @Nullable Object initial) {
        Extensions extensions = Extensions.of(out);
        GraphWriter graph = extensions.writer();
        if (graph != null && value != null && graph.refers(out, shape, value)) {
            return;
        }
        SharedValues shared = extensions.shared();
        if (shared != null && value != null) {
            shared.write(out, shape, value, initial);
        } else {
            writeContent(out, shape, value, initial);
        }
    }

    /** Like {@link #write}, but never writes a reference in place of the value. */
    static void writeContent(Packer out, Shape<Object> shape, @Nullable Object value, @Nullable Object initial) {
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
        return out.canWait(elements)
                && Extensions.of(out).shared() == null
                && (tracker == null || !tracker.needsPositions());
    }

    /**
     * Returns whether a value is an <em>occurrence</em>: a reference to an object whose identity or class the snapshot
     * may have to record in a note.
     */
    static boolean isOccurrence(Shape<?> shape, Object value) {
        if (shape instanceof JsonLikeShape) {
            return value instanceof Map || value instanceof Collection;
        }
        return !(shape instanceof OptionalShape) && !shape.isPlain() && !(value instanceof Enum);
    }
}
