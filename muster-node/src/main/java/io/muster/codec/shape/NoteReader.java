package io.muster.codec.shape;

import io.muster.codec.msgpack.MalformedValueException;
import io.muster.codec.msgpack.Unpacker;
import io.muster.codec.type.Wrappers;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts each value that is read for a state field, to apply the snapshot's notes. A <em>note</em> records what the
 * encoded content does not show, such as a second reference to the same object. It is the attachment of the {@link
 * Unpacker}.
 */
public interface NoteReader {
    /** Returns whether the current field has notes. If so, the release that wrote it recorded all applicable notes. */
    boolean hasNotes();

    /** Returns whether the bytes between two positions hold a shared object or a subclass, which only notes show. */
    boolean hasReferences(long from, long to);

    /** Decodes the next value like {@link Shape#refill}. */
    @Nullable
    Object read(Unpacker in, Shape<Object> shape, @Nullable Object initial);

    /**
     * Returns whether to decode the next collection or map as a plain sequence, ignoring its tag. Clears the request.
     */
    boolean takeContentRequest();

    /** Returns whether a decoded collection or map has other references. */
    boolean isShared(Object container);

    /** Records that a decoded collection or map has other references. */
    void share(Object container);

    /** Returns a value without its unmodifiable and synchronized wrappers. */
    Wrappers.Unwrapped unwrap(Object value);

    /** Returns the note reader attached to an unpacker, or null if the unpacker has not read any state. */
    static @Nullable NoteReader of(Unpacker in) {
        return (NoteReader) in.attachment();
    }

    /** Reads a field or an element like {@link Shape#refill}, through the reader if any. */
    static @Nullable Object next(Unpacker in, Shape<Object> shape, @Nullable Object initial) {
        GraphReader graph = GraphReader.of(in);
        Object earlier = graph == null ? null : graph.referred(in, shape);
        if (earlier != null) {
            return earlier;
        }
        SharedValues shared = Extensions.of(in).shared();
        return shared == null || shape instanceof OptionalShape
                ? content(in, shape, initial)
                : shared.read(in, shape, initial);
    }

    /** Returns the failure for a reference to a shared object that this build has not decoded with the same type. */
    static MalformedValueException lostObject(Unpacker in) {
        return in.malformed("a reference leads to an object in a member that was removed or has another type."
                + " Restore that member, and empty it before you change it");
    }

    /** Like {@link #next}, for a value that is no reference. */
    static @Nullable Object content(Unpacker in, Shape<Object> shape, @Nullable Object initial) {
        NoteReader reader = of(in);
        if (reader != null && reader.hasNotes()) {
            return reader.read(in, shape, initial);
        }
        return initial == null ? shape.take(in) : shape.refill(in, initial);
    }

    /** Calls {@link #takeContentRequest} if an unpacker has a reader. */
    static boolean wantsContent(Unpacker in) {
        NoteReader reader = of(in);
        return reader != null && reader.takeContentRequest();
    }
}
