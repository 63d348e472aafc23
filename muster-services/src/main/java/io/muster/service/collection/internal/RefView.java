package io.muster.service.collection.internal;

import io.muster.service.collection.Change;
import io.muster.service.collection.ReplicatedRef;
import io.muster.service.internal.Bytes;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements {@link ReplicatedRef} as a map with one key. */
record RefView<T>(Slots<T> slots) implements ReplicatedRef<T>, View<ReplicatedRef<T>> {
    @Override
    public DataAccess access() {
        return slots.access();
    }

    @Override
    public RefView<T> with(DataAccess other) {
        return new RefView<>(slots.with(other));
    }

    @Override
    public Optional<T> get() {
        return Optional.ofNullable(slots.find(Bytes.EMPTY));
    }

    @Override
    public Optional<T> set(T value) {
        return Optional.ofNullable(
                slots.exchange(Bytes.EMPTY, DataCommand.Condition.ALWAYS, Objects.requireNonNull(value), 0));
    }

    @Override
    public Optional<T> clear() {
        return Optional.ofNullable(slots.exchange(Bytes.EMPTY, DataCommand.Condition.ALWAYS, null, 0));
    }

    @Override
    public boolean compareAndSet(@Nullable T expected, @Nullable T value) {
        return slots.compareAndSet(Bytes.EMPTY, expected, value);
    }

    @Override
    public T update(Function<Optional<T>, T> function) {
        return Objects.requireNonNull(slots.compute(
                Bytes.EMPTY, present -> Objects.requireNonNull(function.apply(Optional.ofNullable(present)))));
    }

    @Override
    public Watch.Handle watch(Consumer<Optional<T>> watcher) {
        return Watch.<Bytes, T>start(
                slots,
                null,
                key -> key,
                change -> watcher.accept(
                        switch (change) {
                            case Change.Reset<Bytes, T> reset ->
                                Optional.ofNullable(reset.content().get(Bytes.EMPTY));
                            case Change.Put<Bytes, T> put -> Optional.of(put.value());
                            case Change.Removed<Bytes, T> _ -> Optional.empty();
                        }));
    }

    @Override
    public String toString() {
        return access().type() + " " + name();
    }
}
