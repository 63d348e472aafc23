package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a command was applied and threw an exception that cannot be rebuilt with its own type at the caller. The
 * outcome is definite: the failure is the command's result and is the same on every replica. A retry with the same
 * command id returns it again; a new call needs a new id.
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
        super(
                CODE,
                Outcome.DEFINITE,
                false,
                "the command was applied and failed with " + className + (message == null ? "" : ": " + message),
                null);
        this.className = className;
    }

    /** {@return the binary class name of the exception that the application threw} */
    public String className() {
        return className;
    }
}
