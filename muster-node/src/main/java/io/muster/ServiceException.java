package io.muster;

/**
 * Thrown when a service, such as locks or schedules, refuses a call. The code names the case and the reason its kind.
 */
public class ServiceException extends MusterException {
    private static final long serialVersionUID = 1L;

    private final Reason reason;

    /** The reasons why a service call fails. {@link #outcome()} tells whether it has taken effect. */
    public enum Reason {
        /** An argument is not valid. */
        INVALID,
        /** The target of the call, such as a workflow or a schedule, does not exist. */
        NOT_FOUND,
        /** The call conflicts with an existing item of the same name in the service. */
        CONFLICT,
        /** The target of the call, such as a subscription, has already ended or been closed. */
        CLOSED,
        /** The service cannot take the call now; a retry can succeed. */
        UNAVAILABLE,
        /** The call may have taken effect; a retry can succeed. */
        UNKNOWN,
        /**
         * The service is used incorrectly. The call cannot succeed until the application's code or configuration is
         * changed.
         */
        MISUSE
    }

    /**
     * Creates an exception for a failed call to a built-in service, such as locks or schedules.
     *
     * @param code the error code, such as {@code MUSTER-0801}
     * @param reason why the call failed
     * @param text what happened, where, and what to do
     */
    public ServiceException(String code, Reason reason, String text) {
        super(
                code,
                reason == Reason.UNKNOWN ? Outcome.UNKNOWN : Outcome.DEFINITE,
                reason == Reason.UNKNOWN || reason == Reason.UNAVAILABLE,
                text,
                null);
        this.reason = reason;
    }

    /** {@return the reason why the service refused the call} */
    public Reason reason() {
        return reason;
    }
}
