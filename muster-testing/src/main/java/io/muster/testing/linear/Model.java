package io.muster.testing.linear;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of one object, against which concurrent histories are checked. {@link Models} provides
 * common ones.
 *
 * <p>Objects with different keys must be independent. To check operations that span keys, such as transfers between
 * accounts, record them all under one key.
 *
 * @param <S> state of one object; immutable, with {@code equals} and {@code hashCode} that cover all relevant fields
 */
public interface Model<S> {
    /**
     * The effect of one operation.
     *
     * @param state the state after the operation
     * @param answer the result; null if there is none or the object is absent
     * @param <S> state of one object
     */
    record Step<S>(S state, @Nullable String answer) {}

    /**
     * Returns the initial state of an object.
     *
     * @return the initial state
     */
    S initial();

    /**
     * Applies an operation. This must be a pure function of its arguments.
     *
     * @param state the state before the operation
     * @param action the operation
     * @return the new state and the result
     * @throws IllegalArgumentException if the model does not know the verb
     */
    Step<S> step(S state, Action action);

    /**
     * Returns the model to use for the operations of one key. An implementation may reject a history that it cannot
     * check well. It may also use the whole history to prune the search, provided that this never changes a verdict.
     *
     * @param operations the operations of one key, including failed ones
     * @return this model, or a specialized one
     * @throws IllegalArgumentException if the history is rejected, for example because two writes have the same value
     */
    default Model<S> over(List<Operation> operations) {
        return this;
    }
}
