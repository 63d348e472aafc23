package io.muster.spi;

import io.muster.Group;
import io.muster.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The queries of a {@link StateMachine}, which implements this interface too. {@link Group#query} calls it.
 *
 * <p>Unlike a lambda, a query can be sent to another node. A client or a standby therefore gets its answer from a
 * replica, and needs no copy of the state. Queries and answers may have the same types as commands and results. Use a
 * sealed interface for several kinds of query.
 *
 * @param <Q> type of queries
 * @param <A> type of answers
 */
public interface QueryHandler<Q, A extends @Nullable Object> {
    /**
     * Answers a query from the state, without changing it. Several queries may run at once, but none during a command.
     *
     * @param query the query
     * @return the answer, which may be null; the caller gets a copy
     * @throws Exception a failure that is rethrown to the caller
     */
    A query(Q query) throws Exception;
}
