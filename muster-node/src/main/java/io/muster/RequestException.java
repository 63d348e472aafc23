package io.muster;

import io.muster.codes.NodeCodes;

/**
 * Thrown when a {@linkplain Requests request} to a node fails. The outcome is definite if the handler was not called,
 * and unknown otherwise.
 */
public class RequestException extends MusterException {
    private static final long serialVersionUID = 1L;

    /** The error code of this exception. */
    public static final String CODE = NodeCodes.REQUEST_FAILED;

    /** The reasons why a request to a node can fail. */
    public enum Reason {
        /**
         * The target node is unknown or not connected, the connection's send buffer is full, or the local node is not
         * running. The handler was not called.
         */
        UNREACHABLE(Outcome.DEFINITE, true),
        /**
         * The target node has no handler for the topic, or runs a release that does not support requests. No handler
         * was called.
         */
        NOT_SERVED(Outcome.DEFINITE, true),
        /** Too many requests to the target node are awaiting a response. The handler was not called. */
        OVERLOADED(Outcome.DEFINITE, true),
        /** The request body is too large. The handler was not called, and a retry fails in the same way. */
        TOO_LARGE(Outcome.DEFINITE, false),
        /**
         * No response arrived because of a timeout, a lost connection or this node's shutdown. The handler may or may
         * not have run.
         */
        NO_RESPONSE(Outcome.UNKNOWN, true),
        /** The handler failed, or its result could not be sent. The request may have taken effect. */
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
