package io.muster.service.topic;

/** Why a {@link Subscription} has ended. */
public enum CloseReason {
    /** The application closed it. */
    CLOSED,
    /** The node is stopping. */
    STOPPED,
    /** A transient subscriber fell too far behind. Its waiting messages were dropped. */
    TOO_SLOW,
    /** A transient subscriber got a message of another type, or one that it cannot decode. */
    WRONG_TYPE
}
