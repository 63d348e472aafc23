package io.muster.service.sharding.internal;

import io.muster.service.internal.GroupQuery;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A {@link GroupQuery} on one part of a shard.
 *
 * @param <A> the type of the argument
 * @param <T> the type of the result
 */
public final class ShardQuery<A, T> {
    private final String part;
    private final GroupQuery<ShardState, A, T> named;

    private ShardQuery(String part, GroupQuery<ShardState, A, T> named, Function<A, Object> key) {
        this.part = part;
        this.named = named.wokenBy(argument -> new ShardState.ForCallers(part, key.apply(argument)));
    }

    /** Declares a query on a part. It must be short and must not return mutable state; null is a valid result. */
    public static <P extends PartLogic<?, ?>, A, T> ShardQuery<A, T> of(
            ShardPart<P, ?, ?> part,
            String name,
            Class<A> argument,
            Class<T> result,
            BiFunction<P, A, @Nullable T> query) {
        return ofState(part.name(), name, argument, result, (state, value) -> query.apply(state.logic(part), value));
    }

    static <A, T> ShardQuery<A, T> ofState(
            String part,
            String name,
            Class<A> argument,
            Class<T> result,
            BiFunction<ShardState, A, @Nullable T> query) {
        return new ShardQuery<>(part, GroupQuery.of(part + "." + name, argument, result, query), value -> value);
    }

    /**
     * Returns a copy whose waiting callers are woken by {@link PartContext#wakeCallers} with the key that {@code
     * callerKey} derives from the argument. By default, the key is the argument.
     */
    public ShardQuery<A, T> wokenBy(Function<A, Object> callerKey) {
        return new ShardQuery<>(part, named, callerKey);
    }

    GroupQuery<ShardState, A, T> named() {
        return named;
    }

    Function<ShardState, @Nullable T> with(A argument) {
        return named.with(argument);
    }
}
