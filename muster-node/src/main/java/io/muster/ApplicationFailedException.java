package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a command was applied and threw an exception that cannot be rebuilt with its own type at the caller. The
 * outcome is {@link Outcome#APPLIED}: the failure is the command's result and is the same on every replica. A retry
 * with the same command id returns it again.
 *
 * <p>The cause, if there is one, has the stack trace of the application.
 *
 * <p>It also reports a result that cannot be passed to the caller, and either failure of a read. The outcome of a read
 * is {@link Outcome#DEFINITE}.
 */
public class ApplicationFailedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.APPLICATION_FAILED;

    private final String className;

    /**
     * Creates an exception that describes what the application threw.
     *
     * @param className class of the exception
     * @param message the message of that exception, or null if it had none
     */
    public ApplicationFailedException(String className, @Nullable String message) {
        this(Outcome.APPLIED, className, message);
    }

    private ApplicationFailedException(Outcome outcome, String className, @Nullable String message) {
        super(
                CODE,
                outcome,
                false,
                (outcome == Outcome.APPLIED ? "the command was applied and" : "the read") + " failed with " + className
                        + (message == null ? "" : ": " + message),
                null);
        this.className = className;
    }

    /**
     * Creates an exception that describes what a read or a query threw.
     *
     * @param className class of the exception
     * @param message the message of that exception, or null if it had none
     * @return an exception whose message does not say that a command was applied
     */
    public static ApplicationFailedException ofRead(String className, @Nullable String message) {
        return new ApplicationFailedException(Outcome.DEFINITE, className, message);
    }

    /** {@return the binary class name of the exception that the application threw} */
    public String className() {
        return className;
    }
}
