package io.muster.codec.shape;

import io.muster.codec.msgpack.Digests;
import io.muster.codec.msgpack.Packer;
import io.muster.codec.msgpack.Unpacker;
import java.lang.reflect.Array;
import java.util.AbstractList;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Encodes arrays other than {@code byte[]}. */
public record ArrayShape(Class<?> element, Shape<Object> inner) implements Shape<Object> {
    /** The maximum array length to allocate before the elements are read. The stored count is untrusted. */
    static final int INITIAL_LENGTH_MAX = 1024;

    @Override
    public void write(Packer out, Object value) {
        int count = Array.getLength(value);
        out.array(count);
        for (int i = 0; i < count; i++) {
            Tracker.write(out, inner, Array.get(value, i), null);
        }
        out.end();
    }

    @Override
    public Object read(Unpacker in) {
        int count = in.array();
        Object array = Array.newInstance(element, Math.min(count, INITIAL_LENGTH_MAX));
        for (int i = 0; i < count; i++) {
            int capacity = Array.getLength(array);
            if (i == capacity) {
                Object larger = Array.newInstance(element, (int) Math.min(count, 2L * capacity));
                System.arraycopy(array, 0, larger, 0, capacity);
                array = larger;
            }
            Array.set(array, i, NoteReader.next(in, inner, null));
        }
        in.end();
        return array;
    }

    @Override
    @SuppressWarnings("SuspiciousSystemArraycopy") // both are arrays of one type
    public boolean move(Object value, Object kept) {
        int count = Array.getLength(value);
        if (count != Array.getLength(kept)) {
            return false;
        }
        System.arraycopy(value, 0, kept, 0, count);
        return true;
    }

    @Override
    public long digest(Object value, int depth) {
        int below = Digests.below(depth);
        int count = Array.getLength(value);
        long sum = count;
        for (int i = 0; i < count; i++) {
            sum = Digests.then(sum, inner.fold(Array.get(value, i), below));
        }
        return sum;
    }

    @Override
    public @Nullable Object missing() {
        return Array.newInstance(element, 0);
    }

    /** Returns a collection itself, or a view of an array of any type. */
    public static Collection<?> elementsOf(Object value) {
        return value instanceof Collection<?> collection
                ? collection
                : new AbstractList<@Nullable Object>() {
                    @Override
                    public @Nullable Object get(int index) {
                        return Array.get(value, index);
                    }

                    @Override
                    public int size() {
                        return Array.getLength(value);
                    }
                };
    }
}
