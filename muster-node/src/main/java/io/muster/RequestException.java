package io.muster;

/**
 * Thrown when a {@linkplain Requests request} to a node fails. The outcome is definite if the handler was not called,
 * and unknown otherwise.
 */
public class RequestException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = "MUSTER-0710";

    /** The cause of the failure. */
    public enum Reason {
        /** The node is unknown or not connected, or this node is not running. Definite. */
        UNREACHABLE(Outcome.DEFINITE, true),
        /** The node has no handler for the topic, or runs a release without requests. Definite. */
        NOT_SERVED(Outcome.DEFINITE, true),
        /** Too many requests to the node are open. Definite. */
        OVERLOADED(Outcome.DEFINITE, true),
        /** The body exceeds the limit. Definite, and a retry fails in the same way. */
        TOO_LARGE(Outcome.DEFINITE, false),
        /** The timeout passed, the connection was lost or this node stopped before the response. Unknown. */
        NO_RESPONSE(Outcome.UNKNOWN, true),
        /** The handler failed, or its result could not be sent. Unknown. */
        HANDLER_FAILED(Outcome.UNKNOWN, false);

        private final Outcome outcome;
        private final boolean retryable;

        Reason(Outcome outcome, boolean retryable) {
            this.outcome = outcome;
            this.retryable = retryable;
        }
    }

    private final Reason reason;

    /**
     * Creates an exception for a failed request.
     *
     * @param reason the cause of the failure
     * @param text what happened, where, and what to do
     */
    public RequestException(Reason reason, String text) {
        super(CODE, reason.outcome, reason.retryable, reason + ": " + text, null);
        this.reason = reason;
    }

    /** {@return the cause of the failure} */
    public Reason reason() {
        return reason;
    }
}
