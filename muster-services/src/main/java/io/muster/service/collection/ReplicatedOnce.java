package io.muster.service.collection;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * A value on which all nodes agree: the first write wins, and it never changes.
 *
 * @param <T> the value type
 */
public interface ReplicatedOnce<T> extends ReplicatedObject<ReplicatedOnce<T>> {
    /** Proposes a value, and returns the one that won. */
    T set(T value);

    /** Returns the value; empty until it is set. */
    Optional<T> get();

    /**
     * Waits until this node knows the value.
     *
     * @param timeout the maximum time to wait
     * @return the value
     * @throws InterruptedException if the thread is interrupted
     * @throws TimeoutException if there is no value in time
     */
    T await(Duration timeout) throws InterruptedException, TimeoutException;
}
