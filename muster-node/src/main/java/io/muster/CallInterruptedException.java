package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the calling thread is interrupted while waiting; its interrupt flag is set again. The outcome of a write
 * is unknown, because the command is not cancelled. A retry with the same {@link #commandId()} or idempotency key is
 * safe and returns the result of the single application.
 */
public class CallInterruptedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.CALL_INTERRUPTED;

    /**
     * Creates an exception for an interrupted wait.
     *
     * @param text what the thread was waiting for
     * @param commandId the id of the call, or null for reads
     */
    public CallInterruptedException(String text, @Nullable CommandId commandId) {
        super(
                CODE,
                commandId == null ? Outcome.DEFINITE : Outcome.UNKNOWN,
                true,
                "interrupted while waiting for " + text,
                commandId);
    }
}
