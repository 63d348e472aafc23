package io.muster.codec.state;

import io.muster.codec.CopyBudget;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ValueWalk;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the bytes of a live value, at a cost that does not depend on its size. It visits the first values of a
 * container, and assumes that the others are alike.
 */
final class SizeEstimate extends ValueWalk<Double, RuntimeException> {
    /** What each element, member and key counts, apart from its characters or bytes. */
    private static final int VALUE_BYTES = 32;

    /** What a value counts whose size only its encoding would tell. */
    private static final int OPAQUE_BYTES = 256;

    private static final int VISITS = 4_096;

    // An object of a cycle counts once.
    private final Set<Object> counted = Collections.newSetFromMap(new IdentityHashMap<>());
    private final boolean copied;
    private int visits;
    private int depth;

    private SizeEstimate(boolean copied) {
        this.copied = copied;
    }

    /** Estimates the values that a {@link Copier} would put on its tape. */
    static long copiedValues(Shape<?> shape, @Nullable Object value) {
        return (long) Math.min(1L << 48, new SizeEstimate(true).value(shape, value) / VALUE_BYTES);
    }

    static long of(Shape<?> shape, @Nullable Object value) {
        return (long) Math.min(1L << 48, new SizeEstimate(false).value(shape, value));
    }

    @Override
    protected Double value(Shape<?> shape, @Nullable Object value) {
        // The second half of the visits completes the values that were begun in the first.
        if (++visits > 2 * VISITS || value == null || depth > Packer.DEPTH_MAX) {
            return (double) VALUE_BYTES;
        }
        if (copied && (shape.isPlain() || ContainerCopier.freezes(shape, value))) {
            return (double) VALUE_BYTES;
        }
        // A copied container also has its size and its form.
        int own = copied && Shape.isContainer(shape) ? 3 * VALUE_BYTES : VALUE_BYTES;
        depth++;
        double parts = visit(shape, value);
        depth--;
        return own + parts;
    }

    @Override
    protected Double scalar(Object value) {
        return (double) ValueCount.bytes(value) * (copied ? VALUE_BYTES / CopyBudget.VALUE_BYTES : 1);
    }

    @Override
    protected Double variant(Class<?> type, @Nullable Shape<?> shape, Object value) {
        return shape == null ? 0.0 : value(shape, value);
    }

    @Override
    protected Double atomic(AtomicShape shape, Object value) {
        int size = ValueCount.knownSize(shape, value);
        return size >= 0 ? (double) size * VALUE_BYTES : value(shape.inner(), shape.content(value));
    }

    @Override
    protected Double json(JsonShape shape, Object value) {
        return (double) OPAQUE_BYTES;
    }

    @Override
    protected Double opaque(Supplier<byte[]> bytes) {
        return (double) OPAQUE_BYTES;
    }

    @Override
    protected Double entries(Shape<?> keys, Shape<?> values, Map<?, ?> map) {
        return sample(
                map.entrySet(), map.size(), entry -> value(keys, entry.getKey()) + value(values, entry.getValue()));
    }

    @Override
    protected Double elements(Shape<?> shape, Collection<?> values) {
        return sample(values, ValueCount.hasSlowSize(values) ? -1 : values.size(), value -> value(shape, value));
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

    @Override
    protected Double object(Shape<?> shape, Members members, Object value) {
        if (!copied && !(value instanceof Record) && !counted.add(value)) {
            return 0.0;
        }
        double sum = 0;
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            sum += value(member.shape(), member.getter().get(value));
        }
        return sum;
    }
}
