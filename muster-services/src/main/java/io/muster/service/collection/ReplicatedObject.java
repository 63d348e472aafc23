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

    /**
     * Returns the version of the last change. It is the log index of that change until a restore or a forced new
     * cluster, after which versions jump ahead so that none is used twice.
     *
     * @return the version; for an empty collection, a version that is not before its last change
     */
    long version();

    /**
     * Waits until this node's replica includes a version, so that {@code LOCAL} reads see it.
     *
     * @param version from {@link #version()} on any node
     * @param timeout the maximum time to wait
     * @return a future that completes with the version that the replica has reached, or fails at the deadline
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
