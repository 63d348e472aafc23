package io.muster.codec.state;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.Shape;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a survey needs to know about one reference to a mutable object.
 *
 * @param target the live object without its wrappers, or null if its identity does not matter. Only its identity may be
 *     used.
 * @param root whether it is the value of the state field itself
 * @param initial whether the constructor put it into that field
 * @param view whether it is a view of a map
 */
record Occurrence(
        @Nullable Object target,
        Note note,
        List<String> wrappers,
        boolean root,
        boolean initial,
        boolean view,
        boolean inGraph) {
    /** The copied content of an occurrence. A visitor must either write or skip it. */
    interface Content {
        Shape<Object> shape();

        /** Returns the number of elements of a container or array, and otherwise 0. */
        int size();

        void writeContent(Packer out, Visitor visitor);

        void skipContent();
    }

    /** Has the role of a {@code Tracker} while a copy is written. */
    interface Visitor {
        /** Handles an occurrence, which {@link Occurrence#of} derives from {@code head}. */
        void visit(Packer out, Object head, Content content);

        /** Returns whether the bytes matter. */
        default boolean encodes() {
            return true;
        }
    }

    /** Expands a <em>head</em>: an occurrence, or just the target of one about which nothing else is to be said. */
    static Occurrence of(Object head) {
        return head instanceof Occurrence described
                ? described
                : new Occurrence(head, Note.NONE, List.of(), false, false, false, false);
    }

    /** Returns the head of another object that is like this one, and is neither wrapped nor a root. */
    @SuppressWarnings("ReferenceEquality") // the constant stands for no note
    Object headOf(Object other) {
        if (target == null) {
            return this;
        }
        return note == Note.NONE ? other : new Occurrence(other, note, wrappers, root, initial, view, inGraph);
    }
}
