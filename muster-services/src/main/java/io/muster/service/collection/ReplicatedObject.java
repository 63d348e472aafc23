package io.muster.service.collection;

import io.muster.Consistency;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * What all replicated collections share. Each operation is linearizable and takes effect once, unless its description
 * says otherwise. An operation that fails in the cluster throws {@link io.muster.MusterException}. All collections are
 * thread-safe.
 *
 * @param <S> the type of this collection's views
 */
public interface ReplicatedObject<S extends ReplicatedObject<S>> {
    /** {@return the name of this collection} */
    String name();

    /** {@return the log index of the last change; for an empty collection, an index that is not before it} */
    long version();

    /**
     * Waits until this node's replica includes a version, so that {@code LOCAL} reads see it.
     *
     * @param version from {@link #version()} on any node
     * @param timeout the maximum time to wait
     * @return a future that completes with the replica's log index, or fails at the deadline
     */
    CompletableFuture<Long> reaches(long version, Duration timeout);

    /** {@return a view whose writes throw {@link UnsupportedOperationException}} */
    S readOnly();

    /**
     * {@return a view that reads at another consistency level}
     *
     * @param level {@code LINEARIZABLE}, {@code LEASE} or {@code LOCAL}
     */
    S at(Consistency level);
}
