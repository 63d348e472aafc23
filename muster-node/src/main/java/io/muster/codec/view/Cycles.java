package io.muster.codec.view;

import io.muster.codec.shape.Shape;
import io.muster.codec.shape.Subclasses;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Tells a view which objects to leave out, so that it ends although the value has a cycle. */
final class Cycles {
    /** The text in place of such an object. */
    static final String REPEATED = "(repeated)";

    /** The mutable objects that enclose the current value. */
    private final Set<Object> enclosing = Collections.newSetFromMap(new IdentityHashMap<>());

    /**
     * The objects shown since a cycle was found, or null. Each is shown only once, because following every path could
     * take forever.
     */
    private @Nullable Set<Object> shown;

    /** Returns whether to show an object. If so, call {@link #leave} after its members. */
    boolean enter(Shape<?> shape, Object value) {
        if (Subclasses.extensible(shape) == null || shape.isPlain()) {
            return true;
        }
        if (enclosing.contains(value)) {
            shown = shown == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : shown;
            return false;
        }
        return (shown == null || shown.add(value)) && enclosing.add(value);
    }

    void leave(Object value) {
        if (!enclosing.isEmpty()) {
            enclosing.remove(value);
        }
    }
}
