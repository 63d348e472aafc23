package io.muster;

import io.muster.codes.NodeCodes;

/**
 * Thrown when a command or a query makes a blocking call into Muster. Such a call would wait for the lock that its own
 * thread holds. The outcome is definite: the call was not sent. Make the call after the command or query has returned.
 */
public class ReentrantCallException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.REENTRANT_CALL;

    /**
     * Creates an exception for a blocking call that was made from inside a command or a query.
     *
     * @param call what was called, such as {@code a write}
     */
    public ReentrantCallException(String call) {
        super(
                CODE,
                Outcome.DEFINITE,
                false,
                call + " cannot be awaited inside a command or a query, which blocks its group meanwhile: make the"
                        + " call after it has returned",
                null);
    }
}
