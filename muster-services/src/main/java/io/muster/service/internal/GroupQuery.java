package io.muster.service.internal;

import io.muster.codec.TypeCodec;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A named query, which a node without a replica sends to the group's leader. Its name and the forms of its argument and
 * result pass between nodes, so they must stay readable during a rolling restart.
 *
 * @param <S> the type of the state that it reads
 * @param <A> the type of the argument
 * @param <T> the type of the result
 * @param name the name, which is unique among the queries of a group
 * @param arguments the codec of the argument
 * @param results the codec of the result
 * @param query the query, which must be short and must not throw or return mutable state; null is a valid result
 * @param keys the key of the changes that wake a waiting caller
 */
public record GroupQuery<S, A, T>(
        String name,
        TypeCodec<A> arguments,
        TypeCodec<T> results,
        BiFunction<S, A, @Nullable T> query,
        Function<A, Object> keys) {

    /** Declares a query. A caller that waits for its result is woken by changes whose key equals the argument. */
    public static <S, A, T> GroupQuery<S, A, T> of(
            String name, Class<A> argument, Class<T> result, BiFunction<S, A, @Nullable T> query) {
        return new GroupQuery<>(name, ServiceCodecs.of(argument), ServiceCodecs.of(result), query, value -> value);
    }

    /**
     * Returns a copy whose waiting callers are woken by changes with the key that {@code callerKey} derives from the
     * argument.
     */
    public GroupQuery<S, A, T> wokenBy(Function<A, Object> callerKey) {
        return new GroupQuery<>(name, arguments, results, query, callerKey);
    }

    Object key(A argument) {
        return keys.apply(argument);
    }

    /** Returns the query for one argument. */
    public Function<S, @Nullable T> with(A argument) {
        return state -> query.apply(state, argument);
    }
}
