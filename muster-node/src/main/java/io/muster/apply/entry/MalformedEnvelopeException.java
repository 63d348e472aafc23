package io.muster.apply.entry;

/**
 * Thrown for an invalid {@link Envelope}. Before the proposal it rejects the command; in the log it halts the replica.
 */
public final class MalformedEnvelopeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    MalformedEnvelopeException(String message) {
        super("malformed envelope: " + message);
    }
}
