package io.muster.codec.shape;

import java.util.Collection;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One step of a traversal of a value along its shape. All views and all estimates of size use it, so they agree on what
 * a value consists of. A new kind of shape does not compile until it is listed here.
 *
 * @param <R> the result for one value
 * @param <X> the checked exception of the traversal, if any
 */
public abstract class ValueWalk<R extends @Nullable Object, X extends Exception> {
    /** Passes a value to the method for its kind. */
    protected final R visit(Shape<?> shape, Object value) throws X {
        return switch (shape) {
            case Scalar<?> scalar -> scalar(value);
            case EnumShape<?> _ -> scalar(value);
            case RecordShape record -> object(record, record.members(), value);
            case ObjectShape object -> object(object, object.members(), value);
            case SumShape sum -> {
                Class<?> type = SumShape.classOf(value);
                yield variant(type, sum.variants().get(type), value);
            }
            case OptionalShape<?> optional -> optional(optional.inner(), optional.content(value));
            case AtomicShape atomic -> atomic(atomic, value);
            case ArrayShape array -> elements(array.inner(), ArrayShape.elementsOf(value));
            case CollectionShape collection -> elements(collection.inner(), (Collection<?>) value);
            case MapShape map -> entries(map.key(), map.inner(), (Map<?, ?>) value);
            case PropertiesShape properties -> properties((Map<?, ?>) value);
            case JsonLikeShape _ -> untyped(value);
            case NamedShape named -> visit(named.shapeOf(value), value);
            case JsonShape json -> json(json, value);
            case ValueCodecShape foreign -> opaque(() -> foreign.codec().encode(value));
            case GraphShape graph -> opaque(() -> graph.codec().encode(value));
        };
    }

    /** Handles a value that may be null, usually by calling {@link #visit}. */
    protected abstract R value(Shape<?> shape, @Nullable Object value) throws X;

    /** Handles a value without parts, such as a number, a string or an enum constant. */
    protected abstract R scalar(Object value) throws X;

    /** Handles a record or an instance of a class. A subclass has more than the {@code declared} members. */
    protected abstract R object(Shape<?> shape, Members declared, Object value) throws X;

    /** Handles a value of a sealed type. {@code shape} is that of its own class, or null if that is not permitted. */
    protected abstract R variant(Class<?> type, @Nullable Shape<?> shape, Object value) throws X;

    /** Handles the elements of a collection or an array. */
    protected abstract R elements(Shape<?> inner, Collection<?> values) throws X;

    /** Handles the entries of a map. */
    protected abstract R entries(Shape<?> key, Shape<?> inner, Map<?, ?> map) throws X;

    /** Handles a value that a JSON library converts. */
    protected abstract R json(JsonShape shape, Object value) throws X;

    /** Handles a value whose parts only a codec of the application or a serializer knows. */
    protected abstract R opaque(Supplier<byte[]> bytes) throws X;

    /** Handles an optional, which stands for its content. */
    protected R optional(Shape<?> inner, @Nullable Object content) throws X {
        return value(inner, content);
    }

    /** Handles an atomic variable, which stands for its content. */
    protected R atomic(AtomicShape shape, Object value) throws X {
        return visit(shape.inner(), shape.content(value));
    }

    /** Handles {@code Properties}, without their defaults. */
    protected R properties(Map<?, ?> value) throws X {
        return entries(JsonLikeShape.INSTANCE, JsonLikeShape.INSTANCE, value);
    }

    /** Handles a value that is declared as {@code Object}. */
    protected R untyped(Object value) throws X {
        return switch (value) {
            case Map<?, ?> map -> entries(JsonLikeShape.INSTANCE, JsonLikeShape.INSTANCE, map);
            case Collection<?> list -> elements(JsonLikeShape.INSTANCE, list);
            default -> scalar(value);
        };
    }
}
