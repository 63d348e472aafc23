package io.muster.codec;

/** A decoded exception. */
public sealed interface Failure permits Failure.Rebuilt, UnknownFailure {

    /** An exception rebuilt with its own type, without the original stack trace and cause. */
    record Rebuilt(Throwable exception) implements Failure {}
}
