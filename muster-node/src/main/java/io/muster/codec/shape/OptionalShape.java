package io.muster.codec.shape;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Encodes {@code Optional} and its primitive variants as nil or the bare value, so that a field can become optional
 * later.
 *
 * @param unwrap from the optional to its value, or null
 * @param wrap from a value to the optional
 * @param empty the empty one
 */
public record OptionalShape<T>(
        Shape<Object> inner, Function<T, @Nullable Object> unwrap, Function<Object, T> wrap, T empty)
        implements Shape<T> {

    /**
     * Returns the encoder of {@code Optional}, {@code OptionalInt}, {@code OptionalLong} or {@code OptionalDouble}, or
     * null for any other type. {@code inner} encodes the content of an {@code Optional}, and is otherwise unused.
     */
    @SuppressWarnings("unchecked")
    static @Nullable Shape<?> of(Class<?> type, Function<Class<?>, Shape<Object>> primitive, Shape<Object> inner) {
        if (type == Optional.class) {
            return new OptionalShape<Optional<Object>>(inner, o -> o.orElse(null), Optional::of, Optional.empty());
        }
        if (type == OptionalInt.class) {
            return new OptionalShape<OptionalInt>(
                    primitive.apply(Integer.class),
                    o -> o.isPresent() ? (Object) o.getAsInt() : null,
                    v -> OptionalInt.of((Integer) v),
                    OptionalInt.empty());
        }
        if (type == OptionalLong.class) {
            return new OptionalShape<OptionalLong>(
                    primitive.apply(Long.class),
                    o -> o.isPresent() ? (Object) o.getAsLong() : null,
                    v -> OptionalLong.of((Long) v),
                    OptionalLong.empty());
        }
        if (type == OptionalDouble.class) {
            return new OptionalShape<OptionalDouble>(
                    primitive.apply(Double.class),
                    o -> o.isPresent() ? (Object) o.getAsDouble() : null,
                    v -> OptionalDouble.of((Double) v),
                    OptionalDouble.empty());
        }
        return null;
    }

    /** Returns the value in an optional of this shape, or null if it is empty. */
    @SuppressWarnings("unchecked") // the optional has the type of the shape
    public @Nullable Object content(Object optional) {
        return unwrap.apply((T) optional);
    }

    @Override
    public void write(Packer out, T value) {
        Tracker.write(out, inner, unwrap.apply(value), null);
    }

    @Override
    public T read(Unpacker in) {
        return in.nil() ? empty : wrap.apply(Objects.requireNonNull(NoteReader.next(in, inner, null)));
    }

    @Override
    public T take(Unpacker in) {
        return read(in);
    }

    @Override
    public long digest(T value, int depth) {
        return inner.fold(unwrap.apply(value), depth);
    }

    @Override
    public T missing() {
        return empty;
    }

    @Override
    public boolean isPlain() {
        return inner.isPlain();
    }

    @Override
    public boolean isPlain(Set<Shape<?>> seen) {
        return inner.isPlain(seen);
    }

    @Override
    public boolean immutable(Set<Shape<?>> seen) {
        return inner.immutable(seen);
    }
}
