package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the deduplication record for a command is gone, because its session was idle for too long or its sequence
 * number is older than the session retains. The outcome is unknown: this attempt was not applied, but an earlier one
 * may have been. No retry with this id can succeed. Inspect the state, or use idempotency keys for such late retries.
 */
public class SessionExpiredException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.SESSION_EXPIRED;

    /**
     * Creates an exception for a command whose outcome is unknown, because the cluster no longer remembers whether it
     * has applied the command.
     *
     * @param text a description of what has expired
     * @param commandId id of the call
     */
    public SessionExpiredException(String text, @Nullable CommandId commandId) {
        super(CODE, Outcome.UNKNOWN, false, "outcome unknown, session expired: " + text, commandId);
    }
}
