package io.muster.codec.shape;

import io.muster.codec.msgpack.Packer;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tracker of a trial run, which counts the values that an encoding has if it repeats shared objects. It visits a
 * large object again only at a greater depth, so it takes linear time. The counts do not depend on the order of
 * iteration.
 */
final class Expansion implements Tracker {
    // Repeats are accepted up to a ratio, and up to the square of the size within these bounds.
    private static final int RATIO = 64;
    private static final int SQUARE_MIN = 1 << 14;
    private static final int SQUARE_MAX = 1 << 22;

    /** Raises those bounds for arguments and results, which keep their bytes if they fit {@link Packer#BYTES_MAX}. */
    private static final int LOGGED_FACTOR = 16;

    /** The kinds of trial run. */
    enum Mode {
        /** For bytes that replicas compare. It ignores the identity of values that a restore may separate. */
        LOGGED,
        WHOLE,

        /** For an encoding with {@link SharedValues}, in which a reference has no depth. */
        SHARED
    }

    private record Known(double values, int depth) {}

    private final Mode mode;
    private final Map<Visit, Known> known = new HashMap<>();
    private @Nullable Set<Object> repeated;
    private double expanded;
    private double distinct;
    private int revisits;

    Expansion(Mode mode) {
        this.mode = mode;
    }

    /** Returns whether the repeats are out of proportion to the value. */
    boolean isExcessive() {
        double factor = mode == Mode.LOGGED ? LOGGED_FACTOR : 1;
        return expanded > RATIO * distinct
                && expanded > Math.clamp(distinct * distinct, factor * SQUARE_MIN, factor * SQUARE_MAX);
    }

    boolean isRepeated(Object value) {
        return repeated != null && repeated.contains(value);
    }

    @Override
    public void put(Packer out, Shape<Object> shape, Object value, @Nullable Object initial) {
        expanded++;
        distinct += revisits == 0 ? 1 : 0;

        if (shape instanceof Scalar
                || shape instanceof OptionalShape
                || (mode == Mode.LOGGED && Shape.isContainer(shape))) {
            shape.put(out, value, initial);
            return;
        }
        Known earlier = known.isEmpty() ? null : known.get(new Visit(shape, value));
        if (earlier != null) {
            repeated = repeated == null ? Collections.newSetFromMap(new IdentityHashMap<>()) : repeated;
            repeated.add(value);
            distinct += revisits == 0 && mode == Mode.LOGGED && shape.isPlain() ? earlier.values : 0;
            if (mode == Mode.SHARED || out.depth() <= earlier.depth) {
                expanded += earlier.values;
                return;
            }
        }
        double outside = expanded;
        expanded = 0;
        revisits += earlier == null ? 0 : 1;
        try {
            // Follows subclasses, as a snapshot does.
            Subclasses.actual(shape, value).put(out, value, initial);
            if (earlier != null || expanded >= Visit.LARGE) {
                known.put(new Visit(shape, value), new Known(expanded, out.depth()));
            }
        } finally {
            revisits -= earlier == null ? 0 : 1;
            expanded += outside;
        }
    }
}
