package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when an idempotency key was already used for a different command. The outcome is definite: this command was
 * not applied. The first command may have been, so a new key can apply the same request twice.
 */
public class IdempotencyConflictException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.IDEMPOTENCY_CONFLICT;

    /**
     * Creates an exception for an idempotency key that was already used for a different command.
     *
     * @param key the idempotency key
     * @param commandId id of the call
     */
    public IdempotencyConflictException(String key, @Nullable CommandId commandId) {
        super(
                CODE,
                Outcome.DEFINITE,
                false,
                "idempotency key '" + key + "' belongs to another command, which may have been applied. If this call"
                        + " repeats that request, keep the key and send the first arguments, or let the key alone"
                        + " decide with CallOptions.ignoringArguments()",
                commandId);
    }
}
