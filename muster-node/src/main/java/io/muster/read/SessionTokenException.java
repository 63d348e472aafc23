package io.muster.read;

import io.muster.MusterException;
import io.muster.Outcome;
import io.muster.codes.NodeCodes;

/**
 * Thrown when a client's session is malformed or belongs to another cluster. The outcome is definite: nothing was done.
 * The same session fails again, so the client must discard it and start a new one.
 */
public class SessionTokenException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.BAD_SESSION;

    /**
     * Creates an exception for an invalid session.
     *
     * @param text what is wrong with the session
     */
    public SessionTokenException(String text) {
        super(CODE, Outcome.DEFINITE, false, "bad session: " + text + "; discard it and start a new one", null);
    }
}
