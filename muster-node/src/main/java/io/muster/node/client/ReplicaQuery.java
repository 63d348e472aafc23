package io.muster.node.client;

import java.util.function.Supplier;

/**
 * A query that inspects this node's own replica, even if another one answers the calls during a dispute.
 *
 * @param <T> the type of the result
 */
@FunctionalInterface
public interface ReplicaQuery<T> extends Supplier<T> {}
