package io.muster.service.management;

import io.muster.Outcome;

/** Thrown when a node refuses a management call, or no node answers it. */
public class ManagementException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final Outcome outcome;

    /**
     * Creates an exception.
     *
     * @param status the HTTP status, or 0 if there was no response
     * @param outcome whether a change may have taken effect
     * @param message the error code, what happened, and what to do
     */
    public ManagementException(int status, Outcome outcome, String message) {
        super(message);
        this.status = status;
        this.outcome = outcome;
    }

    /** {@return the HTTP status, or 0 if there was no response} */
    public int status() {
        return status;
    }

    /** {@return whether a change may have taken effect} */
    public Outcome outcome() {
        return outcome;
    }
}
