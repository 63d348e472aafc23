package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.MusterException;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.RequestKey;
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

    /**
     * Puts a value, or removes the key for null, and returns the value that was there. If this build cannot read that
     * value, the call fails and changes nothing.
     */
    @Nullable
    V exchange(Bytes key, DataCommand.Condition when, @Nullable V value, long ttlMillis) {
        Bytes next = encode(value);
        if (when == DataCommand.Condition.ABSENT) {
            return values.decodeOrNull(DataAccess.valueOf(access.update(key, when, Bytes.EMPTY, next, ttlMillis)));
        }
        if (next != null) {
            values.beforeOverwrite(() -> access.at(Consistency.LINEARIZABLE).find(key));
        }
        if (values.mayRefuse() && RequestKey.isPresent()) {
            // A repetition must send the same command, so that cannot depend on the present value.
            var _ = guess(key);
        } else if (values.mayRefuse()) {
            access.checkWritable();
            Runnable limit = access.contentionLimit();
            Present<V> present = guess(key);
            while (true) {
                Bytes stored = present.bytes == null && when == DataCommand.Condition.PRESENT ? null : next;
                if (!(access.swap(key, present.bytes, stored, ttlMillis) instanceof DataReply.Unchanged other)) {
                    return present.value;
                }
                present = present(other.value());
                if (!values.outdated()) {
                    // The other writers store readable values. Further conditions could starve the caller of a busy
                    // key.
                    break;
                }
                limit.run();
            }
        }
        Bytes old = DataAccess.valueOf(access.update(key, when, Bytes.EMPTY, next, ttlMillis));
        return old == null
                ? null
                : access.displaced(
                        () -> values.decode(old), () -> !(access.swap(key, next, old) instanceof DataReply.Unchanged));
    }

    /** A stored value that this build can read. Both components are null for an absent entry. */
    private record Present<V>(
            @Nullable Bytes bytes, @Nullable V value) {}

    private Present<V> present(@Nullable Bytes bytes) {
        return new Present<>(bytes, values.decodeOrNull(bytes));
    }

    /** Reads the local replica, which saves a round trip. It may be behind, so only the leader's value is refused. */
    private Present<V> guess(Bytes key) {
        try {
            return present(access.at(Consistency.LOCAL).find(key));
        } catch (MusterException perhapsOutdated) {
            return present(access.at(Consistency.LINEARIZABLE).find(key));
        }
    }

    private @Nullable Bytes encode(@Nullable V value) {
        return value == null ? null : values.encode(value);
    }

    /**
     * Replaces the value if it equals {@code expected}. Equal values can have different bytes, for example after their
     * class has gained a field. A second write then compares with the stored bytes.
     */
    boolean compareAndSet(Bytes key, @Nullable V expected, @Nullable V value) {
        return RequestKey.write(access.change(), () -> replaceEqual(key, expected, value));
    }

    private boolean replaceEqual(Bytes key, @Nullable V expected, @Nullable V value) {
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
        return compute(key, function, 0);
    }

    /** Like {@code compute}, but a result of null also invalidates the running loads of an absent entry. */
    @Nullable
    V computeOrRemove(Bytes key, Function<@Nullable V, @Nullable V> function) {
        return compute(key, function, 0, true);
    }

    /** Like the other {@code compute}, with a time to live for an entry that it creates. */
    @Nullable
    V compute(Bytes key, Function<@Nullable V, @Nullable V> function, long ttlMillis) {
        return compute(key, function, ttlMillis, false);
    }

    private @Nullable V compute(
            Bytes key, Function<@Nullable V, @Nullable V> function, long ttlMillis, boolean removesAbsent) {
        access.checkWritable();
        access.refuseKey("an update by a function");
        Runnable limit = access.contentionLimit();
        Bytes before = access.at(Consistency.LINEARIZABLE).find(key);
        while (true) {
            values.requireWhole(before);
            V value = function.apply(values.decodeOrNull(before));
            Bytes after = encode(value);
            long ttl = before == null ? ttlMillis : DataCommand.KEEP_TTL;
            // The removal of an absent entry is written if that can invalidate a load.
            boolean invalidates = before == null && after == null && removesAbsent && Loader.areRecorded(access);
            if ((Objects.equals(before, after) && !invalidates)
                    || !(access.swap(key, before, after, ttl) instanceof DataReply.Unchanged present)) {
                return value;
            }
            before = present.value();
            limit.run();
        }
    }
}
