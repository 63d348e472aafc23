package io.muster.service.entity;

import io.muster.Outcome;
import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;

/** Thrown when a persisted call has become a dead letter. It has no result unless it is requeued. */
public class DeadLetterException extends ServiceException {
    private static final long serialVersionUID = 1L;

    private final String messageId;

    /**
     * Creates the exception.
     *
     * @param messageId the id of the dead letter
     * @param failure its last failure
     */
    public DeadLetterException(String messageId, String failure) {
        super(
                ServiceCodes.DEAD_LETTER,
                Reason.MISUSE,
                "message " + messageId + " is a dead letter after " + failure
                        + ": remove the cause, then requeue or drop it. The node that ran it has logged the stack"
                        + " trace under " + ServiceCodes.ENTITY_THREW);
        this.messageId = messageId;
    }

    /** {@return {@link Outcome#APPLIED}, because the call is stored and has been delivered} */
    @Override
    public Outcome outcome() {
        return Outcome.APPLIED;
    }

    /** {@return the id of the dead letter} */
    public String messageId() {
        return messageId;
    }
}
