package io.muster.service.collection.internal;

import io.muster.service.collection.ReplicatedCounter;
import io.muster.service.internal.Bytes;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicatedCounter} as a reference that is empty while the counter is 0. */
record CounterView(RefView<Long> ref) implements ReplicatedCounter, View<ReplicatedCounter> {
    @Override
    public DataAccess access() {
        return ref.access();
    }

    @Override
    public ReplicatedCounter with(DataAccess other) {
        return new CounterView(ref.with(other));
    }

    @Override
    public long get() {
        return ref.get().orElse(0L);
    }

    @Override
    public long increment() {
        return add(1);
    }

    @Override
    public long add(long delta) {
        return change(delta, null);
    }

    @Override
    public long add(long delta, String idempotencyKey) {
        return change(delta, idempotencyKey);
    }

    private long change(long delta, @Nullable String key) {
        // Requires room only if the counter has no entry yet, because an existing counter may always change.
        access().admit(Bytes.EMPTY, Bytes.EMPTY);
        if (access().write(new DataCommand.Add(name(), access().type(), delta), key) instanceof DataReply.Count sum) {
            return sum.value();
        }
        throw new ArithmeticException("adding " + delta + " to '" + name() + "' would overflow; nothing was changed");
    }

    @Override
    public long set(long value) {
        return (value == 0 ? ref.clear() : ref.set(value)).orElse(0L);
    }

    @Override
    public boolean compareAndSet(long expected, long value) {
        return ref.compareAndSet(expected == 0 ? null : expected, value == 0 ? null : value);
    }

    @Override
    public String toString() {
        return ref.toString();
    }
}
