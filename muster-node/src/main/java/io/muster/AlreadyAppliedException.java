package io.muster;

import io.muster.codes.NodeCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write with the same idempotency key was already applied, but its result is no longer kept. This call
 * has changed nothing. Do not repeat it under a new key, which would apply the request twice.
 *
 * <p>This happens only when the keys have reached their limit, and at least ten minutes after the first write. The
 * arguments of the two writes are not compared.
 */
public class AlreadyAppliedException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.ALREADY_APPLIED;

    /**
     * Creates the exception.
     *
     * @param commandId id of the call
     */
    public AlreadyAppliedException(@Nullable CommandId commandId) {
        super(
                CODE,
                Outcome.APPLIED,
                false,
                "already applied: an earlier write with this idempotency key has run, and its result is no longer"
                        + " kept. Read the present state, and do not repeat the request with a new key",
                commandId);
    }
}
