package io.muster.service.collection.internal;

import io.muster.Consistency;
import io.muster.service.collection.ReplicatedOnce;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Waits;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** Implements {@link ReplicatedOnce} as a reference that is only set while it is empty. */
record OnceView<T>(RefView<T> ref) implements ReplicatedOnce<T>, View<ReplicatedOnce<T>> {
    @Override
    public DataAccess access() {
        return ref.access();
    }

    @Override
    public ReplicatedOnce<T> with(DataAccess other) {
        return new OnceView<>(ref.with(other));
    }

    @Override
    public T set(T value) {
        T earlier = ref.slots().exchange(Bytes.EMPTY, DataCommand.Condition.ABSENT, Objects.requireNonNull(value), 0);
        return earlier == null ? value : earlier;
    }

    @Override
    public Optional<T> get() {
        return ref.get();
    }

    @Override
    public T await(Duration timeout) throws InterruptedException, TimeoutException {
        CompletableFuture<T> known = new CompletableFuture<>();
        Watch.Handle watch = ref.watch(value -> value.ifPresent(known::complete));
        try {
            if (Waits.done(access().group().host(), known, timeout)) {
                return Waits.result(known);
            }
        } finally {
            watch.close();
        }
        // Reads once more, because with a timeout of zero the watch has not reported anything yet.
        return ref.at(Consistency.LOCAL)
                .get()
                .orElseThrow(() -> new TimeoutException("'" + name() + "' was not set within " + timeout));
    }

    @Override
    public String toString() {
        return ref.toString();
    }
}
