package io.muster.codec.state;

import io.muster.codec.CopyBudget;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.GraphShape;
import io.muster.codec.shape.JsonLikeShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.ObjectShape;
import io.muster.codec.shape.OptionalShape;
import io.muster.codec.shape.RecordShape;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.SumShape;
import io.muster.codec.shape.ValueCodecShape;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the bytes of a live value, at a cost that does not depend on its size. It visits the first values of a
 * container, and assumes that the others are alike.
 */
final class SizeEstimate {
    /** What each element, member and key counts, apart from its characters or bytes. */
    private static final int VALUE_BYTES = 32;

    /** What a value counts whose size only its encoding would tell. */
    private static final int OPAQUE_BYTES = 256;

    private static final int VISITS = 4_096;

    // An object of a cycle counts once.
    private final Set<Object> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final boolean copied;
    private int visits;

    private SizeEstimate(boolean copied) {
        this.copied = copied;
    }

    /** Estimates the values that a {@link Copier} would put on its tape. */
    static long copiedValues(Shape<?> shape, @Nullable Object value) {
        return (long) Math.min(1L << 48, new SizeEstimate(true).bytes(shape, value, 0) / VALUE_BYTES);
    }

    static long of(Shape<?> shape, @Nullable Object value) {
        return (long) Math.min(1L << 48, new SizeEstimate(false).bytes(shape, value, 0));
    }

    private double bytes(Shape<?> shape, @Nullable Object value, int depth) {
        // The second half of the visits completes the values that were begun in the first.
        if (++visits > 2 * VISITS || value == null || depth > Packer.DEPTH_MAX) {
            return VALUE_BYTES;
        }
        if (copied && (shape.isPlain() || ContainerCopier.freezes(shape, value))) {
            return VALUE_BYTES;
        }
        // A copied container also has its size and its form.
        int own = copied && Shape.isContainer(shape) ? 3 * VALUE_BYTES : VALUE_BYTES;
        int below = depth + 1;
        int size = ValueCount.knownSize(shape, value);
        return own
                + switch (shape) {
                    case RecordShape record -> members(record.members(), value, below);
                    case ObjectShape object -> members(object.members(), value, below);
                    case SumShape sum -> {
                        Shape<?> variant = sum.variants().get(SumShape.classOf(value));
                        yield variant == null ? 0 : bytes(variant, value, below);
                    }
                    case OptionalShape<?> optional -> bytes(optional.inner(), optional.content(value), below);
                    case AtomicShape atomic ->
                        size >= 0 ? (double) size * VALUE_BYTES : bytes(atomic.inner(), atomic.content(value), below);
                    case ArrayShape array -> all(array.inner(), ArrayShape.elementsOf(value), size, below);
                    case CollectionShape collection -> all(collection.inner(), (Collection<?>) value, size, below);
                    case MapShape map -> entries(map.key(), map.inner(), (Map<?, ?>) value, below);
                    case JsonLikeShape any when value instanceof Map<?, ?> map -> entries(any, any, map, below);
                    case JsonLikeShape any
                    when value instanceof Collection<?> list -> all(any, list, list.size(), below);
                    case GraphShape graph -> OPAQUE_BYTES;
                    case ValueCodecShape foreign -> OPAQUE_BYTES;
                    case JsonShape json -> OPAQUE_BYTES;
                    default -> (double) ValueCount.bytes(value) * (copied ? VALUE_BYTES / CopyBudget.VALUE_BYTES : 1);
                };
    }

    private double entries(Shape<?> keys, Shape<?> values, Map<?, ?> map, int depth) {
        return sample(
                map.entrySet(),
                map.size(),
                entry -> bytes(keys, entry.getKey(), depth) + bytes(values, entry.getValue(), depth));
    }

    private double all(Shape<?> shape, Collection<?> values, int size, int depth) {
        return sample(values, size, value -> bytes(shape, value, depth));
    }

    private <T> double sample(Iterable<T> values, int size, ToDoubleFunction<T> measure) {
        double sum = 0;
        int seen = 0;
        for (T value : values) {
            sum += measure.applyAsDouble(value);
            seen++;
            if (visits > VISITS) {
                return sum / seen * Math.max(size, seen);
            }
        }
        return sum;
    }

    private double members(Members members, Object value, int depth) {
        if (!copied && !(value instanceof Record) && !counted.add(value)) {
            return 0;
        }
        double sum = 0;
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            sum += bytes(member.shape(), member.getter().get(value), depth);
        }
        return sum;
    }
}
