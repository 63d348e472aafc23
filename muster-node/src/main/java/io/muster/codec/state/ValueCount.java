package io.muster.codec.state;

import io.muster.codec.msgpack.Packer;
import io.muster.codec.shape.ArrayShape;
import io.muster.codec.shape.AtomicShape;
import io.muster.codec.shape.CollectionShape;
import io.muster.codec.shape.JsonShape;
import io.muster.codec.shape.MapShape;
import io.muster.codec.shape.Members;
import io.muster.codec.shape.Shape;
import io.muster.codec.shape.ValueWalk;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.BitSet;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether a live value is small, at a cost that does not depend on its size. The answer does not depend on the
 * order of iteration, so it is the same on all replicas. Digests depend on it, so it must also stay the same in
 * all versions.
 */
public final class ValueCount extends ValueWalk<Boolean, RuntimeException> {
    /**
     * The maximum size of a small value. Each element, member and key counts as 1, as does each 32 characters or bytes.
     */
    static final int SMALL = 20_000;

    private static final int BYTES_PER_VALUE = 32;

    private long left = SMALL;
    private int depth = -1;

    private ValueCount() {}

    static boolean isSmall(Shape<?> shape, @Nullable Object value) {
        return new ValueCount().value(shape, value);
    }

    /** Returns the number of elements of a map, collection or array, or -1 for any other value. */
    public static int elements(Shape<?> shape, @Nullable Object value) {
        return switch (value) {
            case null -> -1;
            case Map<?, ?> map when shape instanceof MapShape -> map.size();
            case Collection<?> collection when shape instanceof CollectionShape -> collection.size();
            default -> shape instanceof ArrayShape ? Array.getLength(value) : -1;
        };
    }

    /**
     * Like {@link #elements}, but also covers atomic arrays, and returns -1 for a queue whose {@code size()} is O(n).
     */
    static int knownSize(Shape<?> shape, @Nullable Object value) {
        return switch (value) {
            case Collection<?> queue when hasSlowSize(queue) -> -1;
            case AtomicLongArray array -> array.length();
            case AtomicIntegerArray array -> array.length();
            case AtomicReferenceArray<?> array -> array.length();
            case null, default -> elements(shape, value);
        };
    }

    static boolean hasSlowSize(Collection<?> values) {
        return values instanceof ConcurrentLinkedQueue || values instanceof ConcurrentLinkedDeque;
    }

    private boolean take(long values) {
        left -= values;
        return left >= 0;
    }

    @Override
    protected Boolean value(Shape<?> shape, @Nullable Object value) {
        depth++;
        boolean fits = fits(shape, value);
        depth--;
        return fits;
    }

    private boolean fits(Shape<?> shape, @Nullable Object value) {
        return take(1)
                && depth <= Packer.DEPTH_MAX
                && knownSize(shape, value) <= left
                && (value == null || visit(shape, value));
    }

    @Override
    protected Boolean scalar(Object value) {
        return take(bytes(value) / BYTES_PER_VALUE);
    }

    @Override
    protected Boolean variant(Class<?> type, @Nullable Shape<?> shape, Object value) {
        return shape == null || value(shape, value);
    }

    @Override
    protected Boolean optional(Shape<?> inner, @Nullable Object content) {
        return fits(inner, content);
    }

    @Override
    protected Boolean atomic(AtomicShape shape, Object value) {
        return value(shape.inner(), shape.content(value));
    }

    @Override
    protected Boolean entries(Shape<?> key, Shape<?> inner, Map<?, ?> map) {
        return elements(key, map.keySet()) && elements(inner, map.values());
    }

    /** Counts no entries, as in the released versions. */
    @Override
    protected Boolean properties(Map<?, ?> value) {
        return true;
    }

    /** Returns false, because only encoding the value would tell its size. */
    @Override
    protected Boolean json(JsonShape shape, Object value) {
        return false;
    }

    @Override
    protected Boolean opaque(Supplier<byte[]> bytes) {
        return false;
    }

    static int bytes(Object scalar) {
        return switch (scalar) {
            case CharSequence text -> text.length();
            case byte[] bytes -> bytes.length;
            case BitSet bits -> bits.length() / Byte.SIZE;
            case BigInteger number -> number.bitLength() / Byte.SIZE;
            case BigDecimal number -> bytes(number.unscaledValue());
            default -> 0;
        };
    }

    @Override
    protected Boolean elements(Shape<?> shape, Collection<?> values) {
        for (Object value : values) {
            if (!value(shape, value)) {
                return false;
            }
        }
        return true;
    }

    @Override
    protected Boolean object(Shape<?> shape, Members members, Object value) {
        for (int i = 0; i < members.count(); i++) {
            Members.Member member = members.member(i);
            if (!value(member.shape(), member.getter().get(value))) {
                return false;
            }
        }
        return true;
    }
}
