package io.muster.codec.shape;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes an atomic variable or an adder as its content, so that a field can change between {@code long} and {@code
 * AtomicLong}. The content of an {@code AtomicReference} is an array of one element, which may be null.
 *
 * @param inner the shape of the content
 */
public record AtomicShape(Class<?> type, Shape<Object> inner) implements Shape<Object> {
    /**
     * Returns the shape of a class, or null if it is not a supported atomic class.
     *
     * @param argument returns the shape of the class's type argument
     */
    static @Nullable AtomicShape of(Class<?> type, Supplier<Shape<Object>> argument) {
        if (type == AtomicReference.class || type == AtomicReferenceArray.class) {
            return new AtomicShape(type, new ArrayShape(Object.class, argument.get()));
        }
        if (type == AtomicLongArray.class || type == AtomicIntegerArray.class) {
            Class<?> element = type == AtomicLongArray.class ? long.class : int.class;
            return new AtomicShape(type, new ArrayShape(element, scalar(element)));
        }
        int index = List.of(
                        AtomicLong.class, LongAdder.class, AtomicInteger.class, AtomicBoolean.class, DoubleAdder.class)
                .indexOf(type);
        List<Class<?>> contents = List.of(long.class, long.class, int.class, boolean.class, double.class);
        return index < 0 ? null : new AtomicShape(type, scalar(contents.get(index)));
    }

    @SuppressWarnings("unchecked") // used only for values of the class
    private static Shape<Object> scalar(Class<?> type) {
        return (Shape<Object>) Objects.requireNonNull(Scalars.of(type));
    }

    /** Returns the content of a variable, in the form that {@link #inner} encodes. */
    public Object content(Object value) {
        ObjectShape.checkClass(type, value);
        return switch (value) {
            case AtomicLong number -> number.get();
            case LongAdder adder -> adder.sum();
            case AtomicInteger number -> number.get();
            case AtomicBoolean flag -> flag.get();
            case DoubleAdder adder -> adder.sum();
            case AtomicReference<?> reference -> new Object[] {reference.get()};
            case AtomicLongArray array ->
                IntStream.range(0, array.length()).mapToLong(array::get).toArray();
            case AtomicIntegerArray array ->
                IntStream.range(0, array.length()).map(array::get).toArray();
            case AtomicReferenceArray<?> array ->
                IntStream.range(0, array.length()).mapToObj(array::get).toArray();
            default -> throw new IllegalStateException(type.getName());
        };
    }

    /** Returns a new variable with a content that {@link #inner} has decoded. */
    public Object create(Object content) {
        Object made = switch (content) {
            case Long _ -> type == LongAdder.class ? new LongAdder() : new AtomicLong();
            case Integer _ -> new AtomicInteger();
            case Boolean _ -> new AtomicBoolean();
            case Double _ -> new DoubleAdder();
            case long[] array -> new AtomicLongArray(array.length);
            case int[] array -> new AtomicIntegerArray(array.length);
            default ->
                type == AtomicReference.class
                        ? new AtomicReference<>()
                        : new AtomicReferenceArray<>(((Object[]) content).length);
        };
        if (!set(made, content)) {
            throw new IllegalArgumentException("an AtomicReference needs an array of one element");
        }
        return made;
    }

    /** Replaces the content of an atomic variable. Returns false if the content is an array of the wrong length. */
    @SuppressWarnings("unchecked") // the content was decoded for the variable's type
    private static boolean set(Object variable, Object content) {
        switch (variable) {
            case AtomicLong number -> number.set((Long) content);
            case AtomicInteger number -> number.set((Integer) content);
            case AtomicBoolean flag -> flag.set((Boolean) content);
            case LongAdder adder -> {
                adder.reset();
                adder.add((Long) content);
            }
            case DoubleAdder adder -> {
                adder.reset();
                adder.add((Double) content);
            }
            case AtomicReference<?> reference
            when content instanceof Object[] one && one.length == 1 ->
                ((AtomicReference<Object>) reference).set(one[0]);
            case AtomicLongArray array
            when content instanceof long[] values && values.length == array.length() ->
                IntStream.range(0, values.length).forEach(i -> array.set(i, values[i]));
            case AtomicIntegerArray array
            when content instanceof int[] values && values.length == array.length() ->
                IntStream.range(0, values.length).forEach(i -> array.set(i, values[i]));
            case AtomicReferenceArray<?> array
            when content instanceof Object[] values && values.length == array.length() ->
                IntStream.range(0, values.length)
                        .forEach(i -> ((AtomicReferenceArray<Object>) array).set(i, values[i]));
            default -> {
                return false;
            }
        }
        return true;
    }

    @Override
    public void write(Packer out, Object value) {
        inner.write(out, content(value));
    }

    @Override
    public Object read(Unpacker in) {
        return create(inner.read(in));
    }

    @Override
    public long digest(Object value, int depth) {
        return inner.digest(content(value), depth);
    }

    @Override
    public boolean move(Object value, Object kept) {
        return set(kept, content(value));
    }

    @Override
    public @Nullable Object missing() {
        Object zero = Objects.requireNonNull(inner.missing());
        return create(type == AtomicReference.class ? new Object[1] : zero);
    }
}
