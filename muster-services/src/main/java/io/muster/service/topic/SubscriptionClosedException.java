package io.muster.service.topic;

import io.muster.ServiceException;
import io.muster.codes.ServiceCodes;

/** Thrown when a message is requested from a subscription that has ended. */
public final class SubscriptionClosedException extends ServiceException {
    private static final long serialVersionUID = 1L;

    private final CloseReason closeReason;

    /**
     * Creates an exception.
     *
     * @param topic the name of the topic
     * @param closeReason why the subscription has ended
     */
    public SubscriptionClosedException(String topic, CloseReason closeReason) {
        super(
                ServiceCodes.SUBSCRIPTION_CLOSED,
                Reason.CLOSED,
                "the subscription of topic '" + topic + "' has ended (" + closeReason
                        + "): subscribe again for further messages");
        this.closeReason = closeReason;
    }

    /** {@return why the subscription has ended} */
    public CloseReason closeReason() {
        return closeReason;
    }
}
