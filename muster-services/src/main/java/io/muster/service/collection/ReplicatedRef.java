package io.muster.service.collection;

import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One optional value that all nodes share.
 *
 * @param <T> the value type
 */
public interface ReplicatedRef<T> extends ReplicatedObject<ReplicatedRef<T>> {
    /** Returns the value. */
    Optional<T> get();

    /** Replaces the value, and returns the previous one. */
    Optional<T> set(T value);

    /** Removes and returns the value. */
    Optional<T> clear();

    /** Replaces the value if it equals the expected one, and returns whether it did. Null stands for no value. */
    boolean compareAndSet(@Nullable T expected, @Nullable T value);

    /** Replaces the value with a function of it and returns the new one. The function may run more than once. */
    T update(Function<Optional<T>, T> function);

    /** Reports this node's value and then each new one, until the result is closed. A slow watcher skips values. */
    AutoCloseable watch(Consumer<Optional<T>> watcher);
}
