package io.muster.service.sharding.internal;

import io.muster.codec.TypeCodec;
import io.muster.service.internal.ServiceCodecs;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A named query on a shard, which a node without a replica sends to the shard's leader. Its name and the forms of its
 * argument and result pass between nodes, so they must stay readable during a rolling restart.
 *
 * @param <A> the type of the argument
 * @param <T> the type of the result
 */
public final class ShardQuery<A, T> {
    private final String name;
    private final String part;
    private final TypeCodec<A> arguments;
    private final TypeCodec<T> results;
    private final BiFunction<ShardState, A, @Nullable T> query;
    private final Function<A, Object> key;

    private ShardQuery(
            String part,
            String name,
            TypeCodec<A> arguments,
            TypeCodec<T> results,
            BiFunction<ShardState, A, @Nullable T> query,
            Function<A, Object> key) {
        this.part = part;
        this.name = name;
        this.arguments = arguments;
        this.results = results;
        this.query = query;
        this.key = key;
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
        return new ShardQuery<>(
                part, part + "." + name, ServiceCodecs.of(argument), ServiceCodecs.of(result), query, value -> value);
    }

    /** Returns a copy whose waiting callers {@link PartContext#wakeCallers} wakes by this key, not by the argument. */
    public ShardQuery<A, T> wokenBy(Function<A, Object> callerKey) {
        return new ShardQuery<>(part, name, arguments, results, query, callerKey);
    }

    String name() {
        return name;
    }

    TypeCodec<A> arguments() {
        return arguments;
    }

    TypeCodec<T> results() {
        return results;
    }

    ShardState.ForCallers key(A argument) {
        return new ShardState.ForCallers(part, key.apply(argument));
    }

    Function<ShardState, @Nullable T> with(A argument) {
        return state -> query.apply(state, argument);
    }
}
