package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.service.internal.Bytes;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations on single entries that maps, sets and references share.
 *
 * @param <V> the value type
 * @param access the collection
 * @param values the codec of its values
 */
record Slots<V>(DataAccess access, Element<V> values) {
    Slots<V> with(DataAccess other) {
        return new Slots<>(other, values);
    }

    @Nullable
    V find(Bytes key) {
        return values.decodeOrNull(access.find(key));
    }

    /** Puts a value, or removes the key for null, and returns the value that was there. */
    @Nullable
    V exchange(Bytes key, DataCommand.Condition when, @Nullable V value, long ttlMillis) {
        if (value != null && when != DataCommand.Condition.ABSENT) {
            values.beforeOverwrite(() -> access.at(Consistency.LINEARIZABLE).find(key));
        }
        Bytes old = DataAccess.valueOf(access.update(key, when, Bytes.EMPTY, encode(value), ttlMillis));
        return old == null || when == DataCommand.Condition.ABSENT
                ? values.decodeOrNull(old)
                : values.decodeRemoved(old);
    }

    private @Nullable Bytes encode(@Nullable V value) {
        return value == null ? null : values.encode(value);
    }

    /**
     * Replaces the value if it equals {@code expected}. Equal values can have different bytes, for example after their
     * class has gained a field. A second write then compares with the stored bytes.
     */
    boolean compareAndSet(Bytes key, @Nullable V expected, @Nullable V value) {
        Runnable limit = access.contentionLimit();
        Bytes bytes = encode(expected);
        while (access.swap(key, bytes, encode(value)) instanceof DataReply.Unchanged present) {
            bytes = present.value();
            if (expected == null || bytes == null || !values.matcher(expected).test(bytes)) {
                return false;
            }
            values.requireWhole(bytes);
            limit.run();
        }
        return true;
    }

    /** Replaces a value with a function of it. Null stands for no value. */
    @Nullable
    V compute(Bytes key, Function<@Nullable V, @Nullable V> function) {
        access.checkWritable();
        Runnable limit = access.contentionLimit();
        Bytes before = access.at(Consistency.LINEARIZABLE).find(key);
        while (true) {
            values.requireWhole(before);
            V value = function.apply(values.decodeOrNull(before));
            Bytes after = encode(value);
            if (Objects.equals(before, after)
                    || !(access.swap(key, before, after) instanceof DataReply.Unchanged present)) {
                return value;
            }
            before = present.value();
            limit.run();
        }
    }
}
