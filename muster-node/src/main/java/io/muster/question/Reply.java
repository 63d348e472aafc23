package io.muster.question;

import io.muster.RequestException;
import java.util.Optional;

/**
 * The outcome of a {@link Question} to one member.
 *
 * @param <A> the type of the answer
 */
public sealed interface Reply<A> {
    /** The member has answered. */
    record Answered<A>(A value) implements Reply<A> {}

    /** The member runs, but has no handler for the topic. It may be starting, or run another build. */
    record NotServed<A>(RequestException cause) implements Reply<A> {}

    /** No answer has arrived. The reason of the cause tells whether the member's handler may have run. */
    record Silent<A>(RequestException cause) implements Reply<A> {}

    /** Returns the answer, or empty if there is none. */
    default Optional<A> answer() {
        return this instanceof Answered<A>(A value) ? Optional.of(value) : Optional.empty();
    }

    /** Returns the answer, or throws the {@link RequestException} that says why there is none. */
    default A orThrow() {
        return switch (this) {
            case Answered<A>(A value) -> value;
            case NotServed<A>(RequestException cause) -> throw cause;
            case Silent<A>(RequestException cause) -> throw cause;
        };
    }

    /** Returns whether the member is silent for a particular reason. */
    default boolean isSilent(RequestException.Reason reason) {
        return this instanceof Silent<A>(RequestException cause) && cause.reason() == reason;
    }
}
