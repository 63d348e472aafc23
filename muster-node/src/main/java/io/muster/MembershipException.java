package io.muster;

import io.muster.codes.NodeCodes;

/**
 * Thrown when a membership change or leadership transfer fails. The outcome is definite and nothing was started, except
 * for {@link Reason#UNFINISHED}. Whether a retry can succeed depends on the {@link #reason}.
 */
public class MembershipException extends MusterException {
    /** The error code of this exception. */
    public static final String CODE = NodeCodes.MEMBERSHIP_UNCHANGED;

    private static final long serialVersionUID = 1L;

    /** The reasons why a membership change or leadership transfer can fail. */
    public enum Reason {
        /** Another change is in progress, or a new leader does not yet know whether one is. Retry soon. */
        PENDING,
        /** The node has not caught up. Wait, and check that it is reachable. */
        NOT_CAUGHT_UP,
        /** After the change, no majority of the voters would be reachable. Bring the unreachable voters back first. */
        NO_MAJORITY,
        /**
         * The membership change or leadership transfer is invalid, or not possible in the cluster's current state. The
         * message gives the cause.
         */
        IMPOSSIBLE,
        /** The change started but did not finish in time. It may still finish; repeat the call to wait for it. */
        UNFINISHED
    }

    private final Reason reason;

    /**
     * Creates an exception for a failed membership change or leadership transfer.
     *
     * @param reason why the request failed
     * @param text a description of the failure
     */
    public MembershipException(Reason reason, String text) {
        super(
                CODE,
                reason == Reason.UNFINISHED ? Outcome.UNKNOWN : Outcome.DEFINITE,
                reason != Reason.IMPOSSIBLE,
                reason + ": " + text,
                null);
        this.reason = reason;
    }

    /** {@return the reason why the request failed} */
    public Reason reason() {
        return reason;
    }
}
