package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the deadline passes after the command may have been appended. The outcome is unknown: the command may
 * have been applied, or may be applied later. A retry with the same {@link #commandId()} or idempotency key is safe and
 * returns the result of the single application.
 */
public class CommandTimeoutException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.COMMAND_TIMEOUT;

    /**
     * Creates an exception for a write that timed out.
     *
     * @param text how long and for what the call waited
     * @param commandId id of the call
     */
    public CommandTimeoutException(String text, @Nullable CommandId commandId) {
        super(CODE, Outcome.UNKNOWN, true, "outcome unknown: " + text, commandId);
    }
}
