package io.muster.service.workflow.internal;

import io.muster.codec.type.Added;
import io.muster.codec.view.Secrets;
import io.muster.service.internal.Bytes;
import io.muster.service.internal.Levels;
import io.muster.service.internal.Names;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of an exception.
 *
 * @param type its class name
 * @param message its message, shortened to one line
 * @param stack some frames of its stack trace, one on each line, or null
 * @param cause its cause, or null
 * @param thrown its encoded fields, from which a replay rebuilds it, or null
 */
public record Fault(
        String type,
        String message,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable String stack,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Fault cause,
        @Added(level = Levels.JOBS_AND_RETRIES) @Nullable Bytes thrown) {
    /** The longest stored text about a failure. */
    public static final int TEXT_MAX = 1000;

    private static final int CAUSES_MAX = 4;
    private static final int CAUSE_TEXT_MAX = 300;

    /** Creates a fault without details. */
    public Fault(String type, String message) {
        this(type, message, null, null, null);
    }

    /** Returns the class name and the message of an exception. */
    public static Fault of(Throwable failure) {
        return new Fault(typeOf(failure), messageOf(failure, TEXT_MAX));
    }

    /** Returns an exception with its causes and stack traces, without the wrappers of a container. */
    public static Fault detailed(Throwable failure) {
        return detailed(failure, CAUSES_MAX, TEXT_MAX);
    }

    private static Fault detailed(Throwable wrapped, int causes, int textMax) {
        Throwable failure = StackTraces.unwrap(wrapped);
        Throwable cause = causes == 0 ? null : failure.getCause();
        // If only one more cause can be stored, skips to the root cause, which is the most informative.
        for (int skipped = 0; causes == 1 && cause != null && cause.getCause() != null && skipped < 100; skipped++) {
            cause = cause.getCause();
        }
        return new Fault(
                typeOf(failure),
                messageOf(failure, textMax),
                StackTraces.encode(failure.getStackTrace()),
                cause == null ? null : detailed(cause, causes - 1, CAUSE_TEXT_MAX),
                null);
    }

    private static String typeOf(Throwable failure) {
        return failure instanceof RecordedException recorded
                ? recorded.type()
                : failure.getClass().getName();
    }

    private static String messageOf(Throwable failure, int max) {
        try {
            return Names.shown(Objects.requireNonNullElse(failure.getMessage(), ""), max);
        } catch (Throwable e) {
            return "(getMessage threw " + e.getClass().getName() + ")";
        }
    }

    /** Returns this fault with the encoded fields of its exception. */
    Fault withThrown(@Nullable Bytes encoded) {
        return new Fault(type, message, stack, cause, encoded);
    }

    /** Returns this fault with some texts masked in all its messages. */
    public Fault masking(List<String> secrets) {
        return secrets.isEmpty()
                ? this
                : new Fault(
                        type,
                        Secrets.masked(message, secrets),
                        stack,
                        cause == null ? null : cause.masking(secrets),
                        thrown);
    }

    /** Returns this fault with another cause. */
    public Fault causedBy(@Nullable Fault other) {
        return new Fault(type, message, stack, other, thrown);
    }

    /** Returns the form that command level 1 stores. */
    public Fault withoutDetails() {
        return new Fault(type, message);
    }

    /** Returns this fault without stack traces, causes and fields. A replay still rebuilds its exception. */
    public Fault abridged() {
        return new Fault(type, message, null, null, thrown == null ? null : Bytes.EMPTY);
    }

    /** Returns the estimated heap bytes of the stack traces, the causes and the fields. */
    public long detailWeight() {
        return (stack == null ? 0 : stack.length())
                + (thrown == null ? 0 : thrown.size())
                + (cause == null ? 0 : 100L + cause.type.length() + cause.message.length() + cause.detailWeight());
    }

    /** Returns an exception that prints like the original one, or null if no details were stored. */
    public @Nullable Throwable recorded() {
        return stack == null ? null : new RecordedException(this);
    }

    /** Returns the type and the message, and those of the causes. */
    public String text() {
        return (message.isEmpty() ? type : type + ": " + message)
                + (cause == null ? "" : "; caused by " + cause.text());
    }
}
