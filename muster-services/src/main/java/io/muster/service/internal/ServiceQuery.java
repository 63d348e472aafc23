package io.muster.service.internal;

import io.muster.Consistency;
import io.muster.ReadTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link GroupQuery} on the group of one service. A member runs it on its replica, and a client on the leader. This
 * class is thread-safe.
 *
 * @param <A> the type of the argument
 * @param <T> the type of the result
 */
public final class ServiceQuery<A, T> {
    private final GroupQueries<ServiceGroup<?, ?>> queries;
    private final GroupQuery<ServiceGroup<?, ?>, A, T> query;
    private final ServiceGroup<?, ?> group;
    private final GroupQueries.Address address;

    /** The changes that a waiting caller depends on. */
    public interface Changes {
        /**
         * Makes each relevant change of this node's replica signal {@code wakeup}, and returns the action that ends
         * this.
         */
        Runnable signal(Wakeup wakeup);
    }

    ServiceQuery(
            GroupQueries<ServiceGroup<?, ?>> queries,
            GroupQuery<ServiceGroup<?, ?>, A, T> query,
            ServiceGroup<?, ?> group) {
        this.queries = queries;
        this.query = query;
        this.group = group;
        this.address = new GroupQueries.Address(group.group().name(), 0);
    }

    /**
     * Declares a query, and answers it for clients. Call this method at the start, on every node.
     *
     * @param query a short query that does not throw or return mutable state; null is a valid result
     */
    public static <A, T> ServiceQuery<A, T> declare(
            ServiceGroup<?, ?> group, String name, Class<A> argument, Class<T> result, Function<A, @Nullable T> query) {
        return declare(group, name, argument, result, query, _ -> _ -> () -> {});
    }

    /** Like the other {@code declare}, with the changes after which the query is repeated for a waiting caller. */
    public static <A, T> ServiceQuery<A, T> declare(
            ServiceGroup<?, ?> group,
            String name,
            Class<A> argument,
            Class<T> result,
            Function<A, @Nullable T> query,
            Function<A, Changes> changes) {
        GroupQuery<ServiceGroup<?, ?>, A, T> named =
                GroupQuery.of(name, argument, result, (_, value) -> query.apply(value));
        return ServiceQueries.of(group).serve(named.wokenBy(changes::apply));
    }

    /** Runs a linearizable query that always has a result. */
    public T get(A argument) {
        return get(Consistency.LINEARIZABLE, argument);
    }

    /** Runs a query that always has a result. */
    public T get(Consistency level, A argument) {
        return Objects.requireNonNull(read(level, argument));
    }

    /** Runs the query within {@code muster.read.timeout}. On a client, {@code LOCAL} reads the leader's replica. */
    public @Nullable T read(Consistency level, A argument) {
        return read(level, argument, group.node().config().calls().readTimeout());
    }

    /** Like {@link #read(Consistency, Object)}, but a client keeps asking the leader for at most {@code limit}. */
    public @Nullable T read(Consistency level, A argument, Duration limit) {
        WorkflowThread.forbid("a service");
        return group.onClient()
                ? queries.read(address, level, query, argument, limit)
                : group.<@Nullable T>read(level, () -> query.query().apply(group, argument));
    }

    /** Runs the query at the level {@code LOCAL}. A client asks once, and returns empty if it gets no answer. */
    public Optional<T> peek(A argument) {
        try {
            return Optional.ofNullable(read(Consistency.LOCAL, argument, Duration.ZERO));
        } catch (ReadTimeoutException e) {
            if (!group.onClient()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Waits until the query has a result at the level {@code LOCAL}, and returns empty if {@code limit} passes first.
     */
    public Optional<T> await(A argument, Duration limit) throws InterruptedException {
        WorkflowThread.forbid("a service");
        return Blocking.during(() -> queries.await(address, query, argument, limit));
    }
}
