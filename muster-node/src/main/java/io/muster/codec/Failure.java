package io.muster.codec;

/** A decoded exception. */
public sealed interface Failure permits Failure.Rebuilt, UnknownFailure {

    /**
     * A decoded exception that was recreated as an instance of its original class. It lacks the original stack trace
     * and cause.
     */
    record Rebuilt(Throwable exception) implements Failure {}
}
